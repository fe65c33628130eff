/** A site loses its power and its agent, is declared lost, and returns. The tests are the steps of one scenario. */
import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ETCD_WAIT_MS } from '../../src/domain/planner/disruption/await-backup';
import { KubeconfigClient } from '../support/kubeconfig-client';
import { Installation, READY_MS, until } from './support/installation';
import { shell } from './support/real-installation';
import { SiteAgent } from './support/site-agent';
import { CONFIG_MAPS } from './support/writer';

jest.setTimeout(3 * READY_MS);

const REASON = 'rack-1 is flooded';
let installation: Installation;
let agent: SiteAgent;
let client: KubeconfigClient;
let rollout: string;
const refsOf: Record<string, string[]> = {};

const sh = (script: string): Promise<string> => shell(installation, script);
const refsAt = async (site: string): Promise<string[]> =>
  (await installation.cloudMachines(site)).map(({ ref }) => ref).sort();
const setFault = (refs: readonly string[], kind: string): Promise<unknown> =>
  Promise.all(refs.map((machine) => installation.simulator('PUT', '/faults', { machine, kind })));
const write = async (name: string): Promise<unknown> =>
  until(
    `${name} is written`,
    READY_MS,
    async () =>
      [201, 409].includes((await client.call('POST', CONFIG_MAPS, { metadata: { name } }))?.status ?? 0) ||
      undefined,
  );
const statusOf = async (name: string): Promise<number | undefined> =>
  (await client.call('GET', `${CONFIG_MAPS}/${name}`))?.status;

async function create(name: string, size: string): Promise<void> {
  const template = `kind: Cluster
name: ${name}
kubernetes: { version: v1.34.3 }
talos: { version: v1.13.9 }
---
kind: ControlPlane
managed: { enabled: true, size: ${size} }`;
  await shell(installation, `quorate template sync -f ${name} --wait --timeout 6m`, { [name]: template });
  const rows = await installation.sql<{ ref: string }>(
    'SELECT provider_machine_ref AS ref FROM machines m JOIN clusters c ON c.id = m.cluster_id WHERE c.name = $1 ORDER BY 1',
    [name],
  );
  refsOf[name] = rows.map(({ ref }) => ref);
}

beforeAll(async () => {
  installation = await Installation.start();
  mkdirSync(join(installation.dir, 'home'));
  agent = await SiteAgent.add(installation, 'rack-1');
  await sh('quorate provider alias default rack-1');
  await Promise.all([create('shop', 'm'), create('paused', 'xs'), create('deleted', 'xs')]);
  client = new KubeconfigClient(await sh('quorate cluster kubeconfig shop'));
  await write('backed-up');
  await sh('quorate backup create shop --wait; quorate backup create paused --wait');
  await write('too-late');
  await sh('quorate cluster pause paused --reason test');
  await agent.stop();
  await setFault(await refsAt('rack-1'), 'die');
});
afterAll(async () => {
  await agent.stop();
  await installation.remove();
});

test('a declaration without both confirmations, or while an alias names the provider, is refused', async () => {
  const declare = `quorate provider declare-lost rack-1 --to embedded --reason '${REASON}'`;
  await expect(sh(`${declare} --confirm rack-1`)).rejects.toThrow('add --machines-are-off');
  await expect(sh(`${declare} --machines-are-off`)).rejects.toThrow('--confirm rack-1');
  await expect(sh(`${declare} --machines-are-off --confirm rack-1`)).rejects.toThrow(
    'the alias default still names',
  );
  await sh('quorate provider alias default embedded; quorate cluster delete deleted --confirm deleted');
  rollout = (JSON.parse(await sh(`${declare} --machines-are-off --confirm rack-1 -o json`)) as { id: string })
    .id;
  expect(await sh('quorate provider get rack-1 --tenant platform')).toContain(REASON);
});

test('a cluster that is down is restored at the other provider from its backup, and a deletion finishes', async () => {
  await until(
    'shop is restored',
    READY_MS,
    async () => /demo\/shop +Done/.test(await sh(`quorate fleet upgrade clusters ${rollout}`)) || undefined,
  );
  await until(
    'the other site has the whole control plane',
    READY_MS,
    async () =>
      ((await refsAt('platform')).length === 3 && (await statusOf('backed-up')) === 200) || undefined,
  );
  expect(await statusOf('too-late')).toBe(404);
  // A deletion first waits for etcd to return, to take its final backup.
  await until(
    'the deletion ends',
    ETCD_WAIT_MS + READY_MS,
    async () => !(await sh('quorate cluster list')).includes('deleted') || undefined,
  );
  expect(await sh(`quorate fleet upgrade clusters ${rollout}`)).toMatch(/demo\/paused +Waiting.*paused/);
});

test('the tenant is told which writes are lost, but neither the provider nor the reason', async () => {
  const answers = await Promise.all(
    ['events', 'audit', 'operations', 'clusters/shop/explain'].map((path) =>
      installation.api(`/tenants/demo/${path}`),
    ),
  );
  const told = JSON.stringify(answers.map(({ body }) => body));
  expect(told).toMatch(/writes from then until .* are lost/);
  expect(told).not.toMatch(/rack-1|flooded|embedded/);
});

test('old machines that start again get neither gateway traffic nor a discovery record', async () => {
  const records = (): Promise<unknown[]> =>
    installation.sql(`SELECT FROM discovery_affiliates a JOIN clusters c ON c.abandoned -> 'nodeIds' ? a.id`);
  const [shop] = await installation.sql<{ n: number }>(
    `SELECT jsonb_array_length(abandoned -> 'nodeIds') AS n FROM clusters WHERE name = 'shop'`,
  );
  expect(shop?.n).toBe(3);
  await setFault(refsOf['shop'] ?? [], 'none');
  await until(
    'the old machines run',
    READY_MS,
    async () =>
      (await installation.cloudMachines('rack-1')).filter(({ stage }) => stage === 'running').length >= 3 ||
      undefined,
  );
  const kubeconfig = await sh('quorate cluster kubeconfig shop');
  for (let connection = 0; connection < 20; connection += 1) {
    client = new KubeconfigClient(kubeconfig);
    expect(await statusOf('too-late')).toBe(404);
  }
  expect(await records()).toEqual([]);
});

test('the returning agent stops the abandoned machines and keeps their disks, and leaves the unrestored cluster alone', async () => {
  agent.start();
  await until(
    'only one machine is left',
    READY_MS,
    async () => (await refsAt('rack-1')).length === 1 || undefined,
  );
  expect(await installation.cloudMachines('rack-1')).toMatchObject([
    { ref: refsOf['paused']?.[0], state: 'stopped' },
  ]);
  expect(readdirSync(join(installation.dir, 'simulator/kept-disks'))).toHaveLength(4);
  await until(
    'their requests are deleted',
    READY_MS,
    async () =>
      (await installation.sql('SELECT FROM machine_requests WHERE abandoned_at IS NOT NULL')).length === 0 ||
      undefined,
  );
});

test('after a withdrawal the provider takes control planes again, and its rollout has ended', async () => {
  await expect(sh('quorate provider alias default rack-1')).rejects.toThrow('was declared lost');
  await sh('quorate provider withdraw-loss rack-1; quorate provider alias default rack-1');
  expect(await sh(`quorate fleet upgrade get ${rollout}`)).toContain('Aborted');
});
