/** A site loses its power and its agent, is declared lost, and returns. The tests are the steps of one scenario. */
import { ETCD_WAIT_MS } from '../../src/domain/planner/disruption/await-backup';
import { KubeconfigClient } from '../support/kubeconfig-client';
import { READY_MS, until } from './support/installation';
import {
  abandonedRequests,
  agent,
  DECLARE,
  declareLost,
  keptDisks,
  loseRack,
  REASON,
  setFault,
  startRack,
  statusOf,
  untilShopIsRestored,
  write,
} from './support/lost-site-fixture';
import { connectToShop, installation, refsAt, sh, sync } from './support/sites-fixture';

let client: KubeconfigClient;
let rollout: string;
const refsOf: Record<string, string[]> = {};

async function create(name: string, size: string): Promise<void> {
  await sync(name, size);
  const rows = await installation.sql<{ ref: string }>(
    'SELECT provider_machine_ref AS ref FROM machines m JOIN clusters c ON c.id = m.cluster_id WHERE c.name = $1 ORDER BY 1',
    [name],
  );
  refsOf[name] = rows.map(({ ref }) => ref);
}

startRack();
beforeAll(async () => {
  await Promise.all([create('shop', 'm'), create('paused', 'xs'), create('deleted', 'xs')]);
  client = await connectToShop();
  await write(client, 'backed-up');
  await sh('for name in shop paused deleted; do quorate backup create $name --wait; done');
  await write(client, 'too-late');
  await sh('quorate cluster pause paused --reason test');
  await loseRack();
});

test('a declaration without both confirmations, or while an alias names the provider, is refused', async () => {
  await expect(sh(`${DECLARE} --confirm rack-1`)).rejects.toThrow('add --machines-are-off');
  await expect(sh(`${DECLARE} --machines-are-off`)).rejects.toThrow('--confirm rack-1');
  await expect(sh(`${DECLARE} --machines-are-off --confirm rack-1`)).rejects.toThrow(
    'the alias default still names',
  );
  await sh('quorate provider alias default embedded; quorate cluster delete deleted --confirm deleted');
  rollout = await declareLost();
  expect(await sh('quorate provider get rack-1 --tenant platform')).toContain(REASON);
});

test('a cluster that is down is restored at the other provider from its backup, and a deletion finishes', async () => {
  await untilShopIsRestored(rollout);
  await until(
    'the other site has the whole control plane',
    READY_MS,
    async () =>
      ((await refsAt('platform')).length === 3 && (await statusOf(client, 'backed-up')) === 200) || undefined,
  );
  expect(await statusOf(client, 'too-late')).toBe(404);
  // A deletion first waits for etcd to return, to take its final backup.
  await until(
    'the deletion ends',
    ETCD_WAIT_MS + READY_MS,
    async () => !(await sh('quorate cluster list')).includes('deleted') || undefined,
  );
  const clusters = await sh(`quorate fleet upgrade clusters ${rollout}`);
  expect(clusters).toMatch(/demo\/shop +Restored/);
  expect(clusters).toMatch(/demo\/paused +Waiting.*paused/);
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
    expect(await statusOf(client, 'too-late')).toBe(404);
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
  expect(keptDisks()).toHaveLength(4);
  await until(
    'their requests are deleted',
    READY_MS,
    async () => (await abandonedRequests()).length === 0 || undefined,
  );
});

test('after a withdrawal the provider takes control planes again, and its rollout has ended', async () => {
  await expect(sh('quorate provider alias default rack-1')).rejects.toThrow('was declared lost');
  await sh('quorate provider withdraw-loss rack-1; quorate provider alias default rack-1');
  expect(await sh(`quorate fleet upgrade get ${rollout}`)).toContain('Aborted');
});
