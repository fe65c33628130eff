/** Which agents get a machine with a data disk, and when its disk is kept, on the real gateway and PostgreSQL. */
import { clientOf } from '../../src/database/prisma/prisma-tenant-unit-of-work';
import { readClusterRecords } from '../../src/database/statements/read-cluster-records';
import { rowsOf } from '../../src/database/statements/read-cluster-state';
import { writeDeparture } from '../../src/database/statements/write-departure';
import { openGate, syncDeprovisionTerms } from '../../src/database/statements/write-deprovision';
import { readMachineQuotas } from '../../src/infrastructure/prisma/provision/read-machine-quotas';
import { remediate } from '../../src/infrastructure/prisma/remediation/write-remediation';
import { MachineClassRepository } from '../../src/modules/machines/machine-class.repository';
import { A_SPEC } from '../support/a-cluster';
import { aClusterRow, aSetRow } from '../support/cluster-rows';
import {
  createProviderFixture,
  type ProviderFixture,
  type TestAgent,
  type TestProvider,
} from '../support/provider-fixture';

const shape = { cpus: 2, memoryBytes: 4096, diskBytes: 8192, dataDiskBytes: 1024 };
const spec = { shape, talosVersion: '1.13.9' };
const SUPPORT = { supportsDataDisks: true };

let world: ProviderFixture;
let provider: TestProvider;
let older: TestAgent;
let newer: TestAgent;
beforeAll(async () => {
  world = await createProviderFixture();
});
afterAll(() => world.close());
beforeEach(async () => {
  provider = await world.provider(await world.tenant('tenant'));
  older = await world.join(provider);
  newer = await world.join(provider);
});
afterEach(() => expect(world.faults.splice(0)).toEqual([]));

const beat = (agent: TestAgent, abilities = {}): Promise<unknown> =>
  agent.call('heartbeat', { softwareVersion: '1', inFlight: 0, ...abilities });
const poll = async (agent: TestAgent, abilities = {}): Promise<unknown[]> =>
  (await agent.call('pollMachineRequests', { waitSeconds: 0, maxRequests: 9, ...abilities })).work;

test('only the agent that supports data disks is offered such a machine', async () => {
  await beat(newer, SUPPORT);
  const requestId = await world.request(provider, { spec });
  expect(await poll(older)).toEqual([]);
  await expect(older.call('claimMachineRequest', { requestId })).rejects.toThrow('no pending work');
  expect(await poll(newer, SUPPORT)).toMatchObject([{ requestId }]);
  const { request } = await newer.call('claimMachineRequest', { requestId, ...SUPPORT });
  expect(request?.shape?.dataDiskBytes).toBe(1024n);
});

test('without such an agent the request fails with the reason, is retried, and can be deleted', async () => {
  const requestId = await world.request(provider, { spec });
  expect(await poll(older)).toMatchObject([{ requestId }]);
  await expect(older.call('claimMachineRequest', { requestId })).rejects.toThrow('needs a data disk');
  expect(await world.requestRow(requestId)).toMatchObject({
    phase: 'Failed',
    lease_holder: null,
    next_attempt_at: expect.anything(),
    last_error: { code: 'INVALID_CONFIG', message: expect.stringContaining('upgrade it') },
  });
  const removal =
    'UPDATE machine_requests SET deprovision_requested_at = now(), gate_opened_at = now() WHERE id = $1';
  await world.sql(removal, [requestId]);
  expect((await older.call('claimMachineRequest', { requestId })).request).toMatchObject({ requestId });
});

test('a class with a data disk is refused while the provider has agents, and none supports it', async () => {
  const [row] = await world.sql('SELECT name FROM providers WHERE id = $1', [provider.id]);
  const source = { provider: String(row?.['name']), shape };
  const create = (name: string): Promise<unknown> =>
    world.work.run(provider.tenantId, (tx) => new MachineClassRepository().create(tx, name, source));
  await expect(create('before-any-agent')).resolves.toMatchObject({ shape });
  await beat(older);
  await expect(create('refused')).rejects.toMatchObject({ code: 'DATA_DISK_UNSUPPORTED' });
  await beat(newer, SUPPORT);
  await expect(create('accepted')).resolves.toMatchObject({ shape });
});

test.each([
  ['an automatic repair', { keepsDataDisk: true } as const, false, 86_400],
  ['a requested replacement', {}, false, undefined],
  [
    'an automatic repair in a cluster that is then deleted',
    { keepsDataDisk: true } as const,
    true,
    undefined,
  ],
])('after %s, the agent is told how long to keep the disks', async (_, terms, isDeleted, seconds) => {
  const { tenantId, clusterId, machineSetId } = provider;
  const requestId = await world.request(provider, { spec, phase: 'Provisioned', provider_machine_ref: 'vm' });
  const start = {
    requestId,
    hostname: 'w',
    reason: 'NodeDown',
    message: '',
    attempt: 1,
    arithmetic: {},
    at: new Date(),
  };
  const set = aSetRow({ id: machineSetId, role: 'worker', sourceKind: 'class', replicas: 0 });
  await world.system.$transaction(async (tx) => {
    await remediate(tx, aClusterRow({ id: clusterId, tenantId }), set, { ...start, ...terms });
    await openGate(tx, clusterId, requestId, 'ResetConfirmed', new Date());
  });
  await world.sql('UPDATE clusters SET delete_requested_at = $2 WHERE id = $1', [
    clusterId,
    isDeleted ? new Date() : null,
  ]);
  await world.work.run(tenantId, (tx) => syncDeprovisionTerms(clientOf(tx), clusterId));
  const { request } = await newer.call('claimMachineRequest', { requestId, ...SUPPORT });
  expect(request?.keepDiskSeconds).toBe(seconds);
});

test('the agent is told to keep the disk of a worker that has local volumes and no data disk', async () => {
  const { clusterId, machineSetId } = provider;
  await world.sql("UPDATE machine_sets SET role = 'worker' WHERE id = $1", [machineSetId]);
  const requestId = await world.request(provider, { phase: 'Provisioned', provider_machine_ref: 'vm' });
  const to = { state: 'Wiping', reason: 'Repair', isHeld: false, overridesProtection: false } as const;
  await world.system.$transaction(async (tx) => {
    await writeDeparture(tx, requestId, { machineId: 'w', to, keepsDataDisk: true }, new Date());
    await openGate(tx, clusterId, requestId, 'DisksKept', new Date());
  });
  await world.sql('UPDATE clusters SET spec = $2 WHERE id = $1', [clusterId, A_SPEC]);
  const { requests } = rowsOf((await readClusterRecords(world.system, clusterId))!);
  expect(requests).toMatchObject([{ keepsLocalVolumes: true }]);
  const { request } = await older.call('claimMachineRequest', { requestId });
  expect(request?.keepDiskSeconds).toBe(86_400);
});

test("a tenant's quota counts the repaired workers whose wipe is not ordered yet", async () => {
  for (const [state, reason] of [
    ['Draining', 'Repair'],
    ['Wiping', 'Repair'],
    ['Draining', 'ScaleDown'],
  ] as const) {
    const requestId = await world.request(provider, {
      phase: 'Provisioned',
      provider_machine_ref: state + reason,
    });
    const to = { state, reason, isHeld: false, overridesProtection: false };
    await world.system.$transaction((tx) =>
      writeDeparture(tx, requestId, { machineId: 'w', to }, new Date()),
    );
  }
  expect(await readMachineQuotas(world.system, provider.tenantId, [])).toMatchObject([
    { held: 3, repaired: 1 },
  ]);
});
