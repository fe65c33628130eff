/** Linked machines in clusters: selection by label, and their configs and images. */
import { linkKernelArgs } from '../../src/domain/link/join-configuration';
import { renderMachineConfig } from '../../src/domain/machine-config/render/render-machine-config';
import { planCluster } from '../../src/domain/planner/plan-cluster';
import { readClusterRecords, type ClusterRecords } from '../../src/database/statements/read-cluster-records';
import { rowsOf } from '../../src/database/statements/read-cluster-state';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { machineConfigInput } from '../../src/reconcile/cluster/config/machine-config-inputs';
import { buildSnapshot } from '../../src/reconcile/cluster/observe/build-snapshot';
import { withImages } from '../../src/reconcile/cluster/provision/wanted-image';
import { findMachine, findSet } from '../../src/reconcile/cluster/step-target';
import { ClusterSecrets } from '../../src/reconcile/ports/cluster-secrets';
import { managedTemplate } from '../support/api';
import { booted, createLinkFixture, LINK_URL, type LinkFixture } from '../support/link-fixture';

const AROUND = {
  publicUrl: 'https://quorate.test',
  providerAddress: 'providers.test:8081',
  gatewayAddress: 'gateway.test:8443',
  gatewayPort: 8443,
  clusterPorts: { first: 1, last: 2 },
  discoveryUrl: 'https://discovery.test/',
  linkUrl: LINK_URL,
};

let world: LinkFixture;
beforeAll(async () => {
  world = await createLinkFixture({ IMAGE_FACTORY_URL: 'http://127.0.0.1:1' });
});
afterAll(() => world.close());

/** A class of that name, and machines that match it, in ID order. */
async function pool(name: string, count: number) {
  await world.send('POST', 'machine-classes', { name, selector: { pool: name } });
  const { token } = await world.token({ labels: { pool: name }, images: false });
  const ids: string[] = [];
  while (ids.length < count) {
    ids.push((await world.join(booted(token))).nodeUuid);
  }
  // This one never connects.
  await world.provision(booted(token));
  return ids.sort();
}

function sync(name: string, sizes: readonly (number | string)[], diskEncryption = false) {
  const workers = sizes.map(
    (size, at) => `---\nkind: Workers\nname: w${at}\nmachineClass: {name: ${name}, size: ${size}}\n`,
  );
  return world.send('POST', 'templates:sync?accept=destroy', {
    template: `features: {diskEncryption: ${diskEncryption}}\n${managedTemplate(name)}${workers.join('')}`,
  });
}

/** Plans once, and executes the allocations. */
async function reconcile(name: string) {
  const id = (await world.send('GET', `clusters/${name}`)).body.id as string;
  const records = (await readClusterRecords(world.api.app.get(SystemPrisma), id)) as ClusterRecords;
  const rows = withImages(rowsOf(records), undefined, linkKernelArgs(LINK_URL));
  const snapshot = buildSnapshot(rows, AROUND, new Date());
  const { steps, explain } = planCluster(snapshot);
  const allocations = steps.filter((step) => step.type === 'AllocateMachine');
  for (const { machineId, setId, hostname } of allocations) {
    await world.api.sql.query(
      'UPDATE machines SET cluster_id = $1, machine_set_id = $2, hostname = $3 WHERE id = $4',
      [id, setId, hostname, machineId],
    );
  }
  const released = steps.flatMap((step) => (step.type === 'ReleaseMachine' ? [step.machineId] : []));
  return { id, rows, snapshot, explain, released, allocated: allocations.map(({ machineId }) => machineId) };
}

it('allocates each connected machine to one set, and reports the shortfall', async () => {
  const ids = await pool('short', 3);
  await sync('short', [2, 2]);
  const { allocated, explain } = await reconcile('short');
  expect(allocated).toEqual(ids);
  expect(explain.waiting).toContainEqual({
    on: 'pool w1',
    cause: 'TooFewMachines',
    message: expect.stringContaining('only 1 of 2'),
  });
  expect(await reconcile('short')).toMatchObject({ allocated: [], released: [] });
  expect((await world.send('DELETE', `machines/${ids[0]}`)).body.code).toBe('MACHINE_NOT_REMOVABLE');
});

it('keeps a member that loses its label, releases it first on scale-down, and all with their set', async () => {
  const ids = await pool('shrink', 3);
  await sync('shrink', ['unlimited']);
  expect((await reconcile('shrink')).allocated).toEqual(ids);
  await world.send('POST', `machines/${ids[0]}:label`, { labels: { pool: null } });
  expect((await reconcile('shrink')).released).toEqual([]);
  await sync('shrink', [2]);
  expect((await reconcile('shrink')).released).toEqual([ids[0]]);
  await sync('shrink', []);
  expect((await reconcile('shrink')).released).toEqual(ids);
});

it('wakes a cluster when a machine gets the label that it waits for', async () => {
  await pool('late', 0);
  await sync('late', [1]);
  const [machine] = await pool('spare', 1);
  await world.api.sql.query('DELETE FROM outbox');
  await world.send('POST', `machines/${machine}:label`, { labels: { pool: 'late' } });
  const { id, allocated } = await reconcile('late');
  expect((await world.api.sql.query('SELECT hint_key FROM outbox')).rows).toEqual([
    { hint_key: `cluster:${id}` },
  ]);
  expect(allocated).toEqual([machine]);
});

it("refuses an unlimited set of a provider's class, and a class of both kinds", async () => {
  await world.send('POST', 'providers', { name: 'rack' });
  const body = { name: 'made', provider: 'rack', cpus: 1, memoryBytes: 2 ** 31, diskBytes: 2 ** 34 };
  expect((await world.send('POST', 'machine-classes', { ...body, selector: {} })).body.code).toBe(
    'REQUEST_INVALID',
  );
  await world.send('POST', 'machine-classes', body);
  expect((await sync('made', ['unlimited'])).body.errors).toMatchObject([
    { code: 'FIELD_UNAVAILABLE', path: 'Workers[w0].machineClass.size' },
  ]);
});

it('encrypts a linked worker through the tunnel, with no token in its config or image', async () => {
  const [machineId = ''] = await pool('vault', 1);
  await sync('vault', [1], true);
  await reconcile('vault');
  const { id, rows, snapshot } = await reconcile('vault');
  const secrets = world.api.app.get(ClusterSecrets);
  await secrets.ensure(id, '1.8.2');
  const machine = findMachine(rows, machineId);
  const input = machineConfigInput(rows, findSet(rows, machine.setId), machine, AROUND);
  const config = renderMachineConfig({ ...input, secrets: await secrets.load(id) });
  expect(config).toContain(`apiUrl: ${LINK_URL}\n`);
  expect(config).toContain('https://[fd71:756f:7261:7403::1]:10000');
  expect(config.split('grpc://[fd71:756f:7261:7403::1]:10003')).toHaveLength(3);
  expect(snapshot.unregistered).toMatchObject([
    { text: expect.stringContaining(`siderolink.api=${LINK_URL}\n`) },
  ]);
  expect((await sync('vault', [1], false)).body.errors).toMatchObject([{ code: 'ENCRYPTION_IMMUTABLE' }]);
}, 120_000);
