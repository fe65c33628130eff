/** The reconciler against behavior of real Talos that the simulator reproduces. */
import { NO_EVIDENCE_WAIT_MS } from '../../src/domain/machines/config-change';
import { ClusterFixture, LIMIT_MS } from '../support/cluster-fixture';
import { eventually } from '../support/reconcile-fixture';

let world: ClusterFixture;
beforeAll(async () => {
  world = await ClusterFixture.start();
}, LIMIT_MS);
afterAll(() => world.stop(), LIMIT_MS);
afterEach(() => {
  world.disks = undefined;
  world.cloud.podSyncMs = 0;
});
jest.setTimeout(3 * LIMIT_MS);

async function outcome(id: string, kind: string): Promise<string | undefined> {
  const hasEnded = async () => ['Succeeded', 'Failed'].includes((await world.operation(id, kind)) ?? '');
  await eventually(`the ${kind} ends`, hasEnded, LIMIT_MS);
  return world.operation(id, kind);
}

async function update(id: string, patch: string, setId?: string): Promise<string | undefined> {
  await world.patch(id, patch, setId);
  await world.operate(id, 'update');
  return outcome(id, 'update');
}

async function column(id: string, expression: string): Promise<(string | null)[]> {
  const text = `SELECT (${expression})::text AS value FROM machines WHERE cluster_id = $1 ORDER BY hostname`;
  return (await world.sql.query<{ value: string | null }>(text, [id])).rows.map(({ value }) => value);
}

test.each([
  ['has leaders when it becomes Ready', 'led', '{}', [true, true]],
  [
    'becomes Ready without the lease of a scheduler that elects no leader',
    'unled',
    '{scheduler: {extraArgs: {leader-elect: "false"}}}',
    [true, false],
  ],
])('a new cluster %s', async (_, name, patch, expected) => {
  // The API server is ready for this long before the other components work.
  world.cloud.podSyncMs = 4_000;
  const id = await world.create(name, 's', 1);
  await world.patch(id, `cluster: ${patch}`);
  await eventually('it is Ready', async () => (await world.state(id)) === 'Ready', LIMIT_MS);
  const leases = ['kube-controller-manager', 'kube-scheduler'].map((lease) =>
    world.kubernetes(id, `/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/${lease}`),
  );
  expect((await Promise.all(leases)).map((lease) => lease !== undefined)).toEqual(expected);
});

test('a scheduler whose config renames its lease is verified by that lease', async () => {
  const id = await world.create('renamed', 'xs', 1);
  expect(await outcome(id, 'create')).toBe('Succeeded');
  const holders = () => column(id, `facts #>> '{leases,kube-scheduler,process}'`);
  const before = await holders();
  expect(await update(id, 'cluster: {scheduler: {config: {leaderElection: {resourceName: mine}}}}')).toBe(
    'Succeeded',
  );
  expect(await holders()).not.toEqual(before);
});

test('a machine takes a first config of more than 1 MiB', async () => {
  const id = await world.create('large', 'xs', 1);
  await world.patch(
    id,
    JSON.stringify({ cluster: { inlineManifests: [{ name: 'a', contents: '# filler\n'.repeat(150_000) }] } }),
  );
  expect(await outcome(id, 'create')).toBe('Succeeded');
});

test('a config that crashes the API server is rolled back on the first machine and reaches no other', async () => {
  const id = await world.create('gated', 'm', 3, 3600);
  expect(await outcome(id, 'create')).toBe('Succeeded');
  const apiServers = () => column(id, `facts #>> '{containers,kube-apiserver,id}'`);
  const before = await apiServers();
  const hashes = await column(id, 'config_hash');
  await world.sql.query(`UPDATE clusters SET good_patches = '[]' WHERE id = $1`, [id]);
  // The old pod stays ready for longer than the shortest verification.
  world.cloud.podSyncMs = 7_000;

  expect(await update(id, 'cluster: {apiServer: {extraArgs: {feature-gates: NoSuchGate=true}}}')).toBe(
    'Failed',
  );
  await eventually(
    'the rollback is verified',
    async () => (await world.explain(id)).includes('the config rollout halted'),
    LIMIT_MS,
  );

  expect(await world.state(id)).toBe('Ready');
  expect(await world.explain(id)).toMatch(/kube-apiserver keeps crashing: .*NoSuchGate/);
  expect((await apiServers()).slice(1)).toEqual(before.slice(1));
  expect(await column(id, 'config_hash')).toEqual(hashes);
  expect(await world.events(id, 'ClusterAtRisk')).toEqual([]);

  world.cloud.podSyncMs = 0;
  await world.sql.query('UPDATE clusters SET upgrade_retried_at = now() WHERE id = $1', [id]);
  await world.operate(id, 'upgrade');
  expect(await outcome(id, 'upgrade')).toBe('Failed');
  expect(await world.disruptions(id)).toEqual(['ApplyConfig', 'ApplyConfig']);

  // The template still has the bad patch. Wiped machines must not get it.
  await world.restore(id, await world.backUp(id));
  expect(await outcome(id, 'restore')).toBe('Succeeded');

  expect(await update(id, 'cluster: {apiServer: {extraArgs: {event-ttl: 2h}}}')).toBe('Succeeded');
  expect((await apiServers()).filter((container) => before.includes(container))).toEqual([]);
  // A rebuild starts with these, so they are saved without another sync.
  const saved = `SELECT FROM clusters WHERE id = $1 AND good_patches::text LIKE '%event-ttl%'`;
  await eventually(
    'the patch is the last good one',
    async () => (await world.sql.query(saved, [id])).rowCount === 1,
    LIMIT_MS,
  );
});

test('a flag that crashes only the leading controller manager is rolled back, after the lease was moved to it', async () => {
  const id = await world.create('leading', 'm', 3);
  expect(await outcome(id, 'create')).toBe('Succeeded');
  const hashes = await column(id, 'config_hash');
  const flag = 'cluster: {controllerManager: {extraArgs: {horizontal-pod-autoscaler-sync-period: 0s}}}';

  expect(await update(id, flag)).toBe('Failed');

  expect(await world.explain(id)).toContain('kube-controller-manager keeps crashing');
  expect(await world.events(id, 'MovingLease')).not.toEqual([]);
  expect(await column(id, 'config_hash')).toEqual(hashes);
  expect(await update(id, flag.replace('0s', '20s'))).toBe('Succeeded');
  expect(await column(id, 'verified_change')).toEqual([null, null, null]);
});

test('a restore succeeds while the template has a patch that Talos rejects', async () => {
  const id = await world.create('rejecting', 's', 1, 3600);
  expect(await outcome(id, 'create')).toBe('Succeeded');
  await world.sql.query(`UPDATE clusters SET good_patches = '[]' WHERE id = $1`, [id]);
  expect(await update(id, 'machine: {kubelet: {nodeIP: {validSubnets: [not-a-cidr]}}}')).toBe('Failed');

  await world.restore(id, await world.backUp(id));
  expect(await outcome(id, 'restore')).toBe('Succeeded');
  expect(await world.explain(id)).toContain('not-a-cidr');
});

test('the only API server is rolled back, with the cause, although its pod status is stale', async () => {
  const id = await world.create('stale', 's', 1);
  expect(await outcome(id, 'create')).toBe('Succeeded');
  const cache = jest.replaceProperty(world.cloud, 'kubeletAuthCacheMs', 0);
  await world.patch(id, 'cluster: {apiServer: {extraArgs: {feature-gates: NoSuchGate=true}}}');
  await world.operate(id, 'update');
  const hasCrashed = async () => (await column(id, `facts -> 'apiServerRejectsFlags'`))[0] === 'true';
  await eventually('the log shows the crash', hasCrashed, LIMIT_MS);
  expect(await column(id, `facts #> '{staticPods,kube-apiserver}'`)).toEqual(['true']);

  await world.sql.query(
    `UPDATE machines SET config_change = jsonb_set(config_change, '{sentAt}', to_jsonb($2::text)) WHERE cluster_id = $1`,
    [id, new Date(Date.now() - NO_EVIDENCE_WAIT_MS).toISOString()],
  );
  expect(await outcome(id, 'update')).toBe('Failed');
  expect((await world.events(id, 'RollingBackConfig')).join()).toMatch(/keeps crashing: .*NoSuchGate/);
  cache.restore();
});

test('a machine that a bad config holds in booting gets the corrected one', async () => {
  const id = await world.create('held', 's', 1);
  await world.patch(id, 'machine: {time: {servers: [ntp.invalid]}}');
  await eventually(
    'it is held',
    async () => (await world.explain(id)).includes('the machine is booting'),
    LIMIT_MS,
  );
  expect(await update(id, 'machine: {time: {servers: [ntp.example.com]}}')).toBe('Succeeded');
});

test('Talos is installed to the empty NVMe disk, and never over data', async () => {
  const stick = { name: 'sda', size: 16e9, transport: 'usb', filesystem: 'iso9660' };
  const nvme = { name: 'nvme0n1', size: 100e9, transport: 'nvme' };
  world.disks = [stick, nvme];
  const empty = await world.create('nvme', 's', 1);
  expect(await outcome(empty, 'create')).toBe('Succeeded');
  expect((await world.events(empty, 'ConfigApplied')).join()).toContain('installing Talos to /dev/nvme0n1');

  world.disks = [stick, { ...nvme, filesystem: 'xfs' }];
  const used = await world.create('used', 's', 1);
  expect(await outcome(used, 'create')).toBe('Failed');
  expect(await world.explain(used)).toContain('/dev/sda (15 GiB, boot medium), /dev/nvme0n1 (93 GiB, data)');
  expect(await world.events(used, 'ConfigApplied')).toEqual([]);
});

test.each(['1.13.9', '1.14.0'])(
  'on Talos %s a worker with a patched hostname is drained, rebooted and removed',
  async (talosVersion) => {
    const id = await world.create(`named-${talosVersion.replaceAll('.', '')}`, 's', 1, 0, undefined, {
      talosVersion,
    });
    const setId = await world.addWorker(id, 'spare');
    await world.patch(id, 'machine: {network: {hostname: kitchen}}', setId);
    expect(await outcome(id, 'create')).toBe('Succeeded');
    const node = () => world.kubernetes(id, '/api/v1/nodes/kitchen');
    const boots = await column(id, `facts ->> 'bootId'`);
    let wasCordoned = false;
    let stored = '';

    await world.patch(id, 'machine: {network: {hostname: kitchen}, env: {API_TOKEN: hunter2}}', setId);
    await world.operate(id, 'update');
    await eventually(
      'the update ends',
      async () => {
        wasCordoned ||= JSON.stringify(await node()).includes('"unschedulable":true');
        stored += (await column(id, 'config_rejection')).join();
        return (await world.operation(id, 'update')) === 'Succeeded';
      },
      LIMIT_MS,
    );

    expect(wasCordoned).toBe(true);
    expect(stored).toContain('needsReboot');
    expect(stored).not.toContain('hunter2');
    expect((await column(id, `facts ->> 'bootId'`)).filter((boot) => !boots.includes(boot))).toHaveLength(1);

    await world.sql.query('UPDATE machine_sets SET replicas = 0 WHERE id = $1', [setId]);
    await world.hint(id);
    await eventually('the worker is gone', async () => (await world.machines(id)).length === 1, LIMIT_MS);
    expect(await node()).toBeUndefined();
  },
);
