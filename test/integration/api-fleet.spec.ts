/** Tests the operators' fleet overview: its counts, and the lists behind them. */
import { readClusterRecords } from '../../src/database/statements/read-cluster-records';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { FLEET_ORDERS, FleetRepository } from '../../src/modules/fleet/fleet.repository';
import { exposeFleet } from '../../src/modules/fleet/fleet-gauges';
import { newId } from '../../src/platform/ids';
import { Metrics } from '../../src/platform/metrics/metrics';
import { createTestApi, HIDDEN_PROVIDER, type Answered, type TestApi } from '../support/api';
import { NOT_PROBED } from '../../src/domain/planner/model/verdict';
import { expectSince } from '../support/expect-since';

const TEMPLATE = (name: string): string =>
  `kind: Cluster\nname: ${name}\nkubernetes:\n  version: v1.31.1\ntalos:\n  version: v1.8.2\n---\nkind: ControlPlane\nmanaged:\n  enabled: true\n  size: xs\n`;
const STARTED = Date.now();
const SINCE = '2026-12-01T08:00:00.000Z';
const condition = (type: string, status: string, reason: string): object => ({
  type,
  status,
  reason,
  message: `${reason} in words`,
  lastTransitionTime: SINCE,
});

let api: TestApi;
let staff: string;
beforeAll(async () => {
  api = await createTestApi();
  staff = await api.token('platform', 'platform-support');
  const clusters = [
    { tenant: 'acme', name: 'well', state: 'Ready', conditions: [condition('Ready', 'True', 'Fine')] },
    {
      tenant: 'acme',
      name: 'halved',
      state: 'Degraded',
      conditions: [
        condition('Ready', 'False', 'QuorumLost'),
        condition('EtcdHealthy', 'False', 'QuorumLost'),
      ],
    },
    {
      tenant: 'globex',
      name: 'bare',
      state: 'Ready',
      conditions: [condition('BackedUp', 'False', 'BackupMissed')],
    },
    { tenant: 'globex', name: 'asked', state: 'Pending', conditions: [] },
  ] as const;
  for (const { tenant, name, state, conditions } of clusters) {
    const token = await api.token(tenant, 'operator');
    const body = { template: TEMPLATE(name) };
    expect((await api.send('POST', `tenants/${tenant}/templates:sync`, { token, body })).status).toBe(202);
    if (name !== 'asked') {
      await api.publish();
    }
    await api.sql.query('UPDATE clusters SET state = $2, conditions = $3 WHERE name = $1', [
      name,
      state,
      JSON.stringify(conditions),
    ]);
  }
  await api.sql.query(
    `INSERT INTO reconcile_keys (key, tenant_id, due_at, finished_at)
     SELECT 'cluster:' || id, tenant_id, now() + CASE name WHEN 'well' THEN interval '-1 minute' ELSE interval '1 hour' END, now()
     FROM clusters WHERE name <> 'asked'`,
  );
});
afterAll(() => api.close());

const read = (path: string): Promise<Answered> => api.send('GET', path, { token: staff });
const names = async (query: string): Promise<string[]> => {
  const { body } = await read(`fleet/clusters?order=name&${query}`);
  return (body.items as { tenant: string; name: string }[]).map(({ tenant, name }) => `${tenant}/${name}`);
};

test('worker metrics have the fleet counts, without tenant or cluster names', async () => {
  const metrics = new Metrics();
  exposeFleet(metrics, api.app.get(FleetRepository));
  const text = await metrics.registry.metrics();
  expect(text.split('\n')).toEqual(
    expect.arrayContaining([
      'quorate_clusters{state="Ready"} 2',
      'quorate_signal_clusters{signal="inquorate"} 1',
      'quorate_signal_clusters{signal="stuck"} 0',
      'quorate_signal_age_seconds{signal="stuck"} 0',
    ]),
  );
  expect(text).toMatch(/signal_age_seconds\{signal="inquorate"\} \d{6}/);
  expect(text).not.toMatch(/acme|globex|halved/);
});

test('a listed cluster has its size, and is halted if any of its stuck objects waits for a retry', async () => {
  const setStuck = (name: string, waits: string[]): Promise<unknown> =>
    api.sql.query('UPDATE clusters SET stuck = $2 WHERE name = $1', [
      name,
      JSON.stringify(
        waits.map((waitsFor) => ({ kind: 'Machine', name: 'a', waitsFor, since: SINCE, message: '' })),
      ),
    ]);
  await setStuck('well', ['Provider', 'RolledBack']);
  await setStuck('halved', ['Provider']);
  const { body } = await read('fleet/clusters?order=name&search=acme/');
  await setStuck('well', []);
  await setStuck('halved', []);
  expect(body.items).toMatchObject([
    { name: 'halved', size: 'xs', halted: false },
    { name: 'well', size: 'xs', halted: true },
  ]);
});

test('clusters are counted and found by the versions that they run, beside those that they want', async () => {
  const run = (name: string, talos: string[]): Promise<unknown> =>
    api.sql.query('UPDATE clusters SET running_versions = $2 WHERE name = $1', [
      name,
      { talos, kubernetes: [] },
    ]);
  await run('well', ['1.8.1']);
  await run('halved', ['1.8.1', '1.8.2']);
  await run('bare', []);
  const { clusters } = (await read('fleet')).body;
  const counts = (shares: { value: string; count: number }[]): object =>
    Object.fromEntries(shares.map(({ value, count }) => [value, count]));
  expect(counts(clusters.runningTalosVersions)).toEqual({ '1.8.1': 2, '1.8.2': 1, unknown: 2 });
  expect(counts(clusters.talosVersions)).toEqual({ '1.8.2': 4 });
  expect(await names('runningTalosVersion=v1.8.1')).toEqual(['acme/halved', 'acme/well']);
  expect(await names('runningTalosVersion=v1.8')).toEqual(['acme/halved', 'acme/well']);
  expect(await names('runningTalosVersion=1.8.10')).toEqual([]);
  expect(await names('runningTalosVersion=unknown')).toEqual(['globex/asked', 'globex/bare']);
  expect(await names('runningKubernetesVersion=1.31.1')).toEqual([]);
  expect(await names('talosVersion=1.8.1')).toEqual([]);

  const token = await api.token('acme', 'viewer');
  const summary = await api.send('GET', 'tenants/acme/clusters:summary', { token });
  expect(counts(summary.body.runningTalosVersions)).toEqual({ '1.8.1': 2, '1.8.2': 1 });
  const found = await api.send('GET', 'tenants/acme/clusters?runningTalosVersion=1.8.2', { token });
  expect(found.body.items).toMatchObject([{ name: 'halved' }]);
});

test('each fleet signal count equals the length of its cluster list', async () => {
  const { status, body } = await read('fleet');
  expect([status, body.clusters.total]).toEqual([200, 4]);
  expectSince(STARTED, body.at as string);
  expect(body.waits).toEqual([{ value: 'QuorumLost', count: 1, since: SINCE }]);
  const figures = body.signals as { value: string; count: number; since: string }[];
  expect(Object.fromEntries(figures.map(({ value, count }) => [value, count]))).toEqual({
    inquorate: 1,
    'not-backed-up': 1,
    due: 1,
    unpublished: 1,
  });
  expect(figures.find(({ value }) => value === 'inquorate')?.since).toBe(SINCE);
  for (const { value, count } of figures) {
    expect([value, (await names(`signal=${value}`)).length]).toEqual([value, count]);
  }
});

test.each([
  { query: '', found: ['acme/halved', 'acme/well', 'globex/asked', 'globex/bare'] },
  { query: 'signal=inquorate', found: ['acme/halved'] },
  { query: 'signal=due', found: ['acme/well'] },
  { query: 'signal=unpublished', found: ['globex/asked'] },
  { query: 'signal=not-backed-up', found: ['globex/bare'] },
  { query: 'waitsFor=QuorumLost', found: ['acme/halved'] },
  { query: 'state=Ready,Pending', found: ['acme/well', 'globex/asked', 'globex/bare'] },
  { query: 'search=GLOBEX/b', found: ['globex/bare'] },
  { query: 'talosVersion=1.8.3', found: [] },
])('clusters?$query returns the matching clusters', async ({ query, found }) => {
  expect(await names(query)).toEqual(found);
});

test.each([
  { change: 'managed = false', isListed: false },
  { change: `state = 'Provisioning'`, isListed: false },
  { change: `state = 'Upgrading'`, isListed: false },
  { change: `restore = '{"by": "token:ann"}'`, isListed: false },
  { change: `restore = '{"by": "platform"}'`, isListed: true },
])('a one-machine cluster without quorum and with $change pages: $isListed', async ({ change, isListed }) => {
  const update = (set: string) => api.sql.query(`UPDATE clusters SET ${set} WHERE name = 'halved'`);
  await update(change);
  const found = await names('signal=inquorate');
  await update(`managed = true, state = 'Degraded', restore = NULL`);
  expect(found).toEqual(isListed ? ['acme/halved'] : []);
});

test.each([
  { waits: ['NotMachineFault'], found: [] },
  { waits: ['NotMachineFault', 'NotLost'], found: ['acme/well'] },
])('a cluster that waits for $waits raises the stuck signal for $found', async ({ waits, found }) => {
  const update = (stuck: object) =>
    api.sql.query(`UPDATE clusters SET stuck = $1 WHERE name = 'well'`, [JSON.stringify(stuck)]);
  await update(waits.map((waitsFor) => ({ waitsFor, since: SINCE })));
  const listed = await names('signal=stuck');
  await update([]);
  expect(listed).toEqual(found);
});

test.each([
  { lease: '1 minute', running: [{ startedAt: new Date(SINCE) }] },
  { lease: '-1 minute', running: [] },
])('a backup whose claim ends in $lease is running: $running', async ({ lease, running }) => {
  const { rows } = await api.sql.query<{ id: string }>(
    `INSERT INTO backup_schedules (cluster_id, tenant_id, cluster_name, started_at, claimed_until)
     SELECT id, tenant_id, name, $1, now() + $2::interval FROM clusters WHERE name = 'well'
     ON CONFLICT (cluster_id) DO UPDATE SET claimed_until = EXCLUDED.claimed_until RETURNING cluster_id AS id`,
    [SINCE, lease],
  );
  const records = await readClusterRecords(api.app.get(SystemPrisma), rows[0]?.id ?? '');
  expect(records?.runningBackups).toEqual(running);
});

test.each(FLEET_ORDERS)(
  'paging by %s returns each cluster once, in the same order as a single page',
  async (order) => {
    const whole = (await read(`fleet/clusters?order=${order}`)).body.items as { id: string }[];
    const found: string[] = [];
    let token = '';
    do {
      const { body } = await read(`fleet/clusters?order=${order}&pageSize=1&pageToken=${token}`);
      found.push(...(body.items as { id: string }[]).map(({ id }) => id));
      token = body.nextPageToken as string;
    } while (token !== '' && found.length < 10);
    expect(found).toEqual(whole.map(({ id }) => id));
    expect(found).toHaveLength(4);
  },
);

test("the tenants list counts each tenant's clusters by verdict, for those who may view the fleet", async () => {
  const listFor = async (token: string): Promise<unknown[]> =>
    ((await api.send('GET', 'tenants', { token })).body.items as { clusters?: object }[]).map(
      ({ clusters }) => clusters,
    );
  const judge = (name: string, verdict: object): Promise<unknown> =>
    api.sql.query('UPDATE clusters SET verdict = $2 WHERE name = $1', [name, verdict]);
  await judge('halved', { status: 'unavailable' });
  await judge('well', { status: 'at-risk' });
  await judge('bare', { status: 'unavailable', planned: true });
  expect(await listFor(staff)).toMatchObject([
    { total: 2, atRisk: 1, unavailable: 1 },
    { total: 2, atRisk: 0, unavailable: 0 },
  ]);
  await judge('halved', { status: 'unknown' });
  await judge('well', { status: 'restoring' });
  await judge('bare', { status: 'unknown', planned: true });
  expect(await listFor(staff)).toMatchObject([
    { unknown: 1, restoring: 1 },
    { unknown: 0, restoring: 0 },
  ]);
  expect(await listFor(await api.token('platform', 'platform-auditor'))).toEqual([undefined, undefined]);
  await api.sql.query('UPDATE clusters SET verdict = NULL');
});

test('sync duration statistics cover recently finished operations only', async () => {
  const take = (seconds: number, state: string, ago = '1 hour'): Promise<unknown> =>
    api.sql.query(
      `INSERT INTO operations (id, tenant_id, cluster_name, kind, state, requested_by, created_at, finished_at)
       VALUES ($1, $2, 'well', 'create', $3, 'somebody', now() - $4::interval - $5 * interval '1 second', now() - $4::interval)`,
      [newId(), api.tenantIds.acme, state, ago, seconds],
    );
  await take(5, 'Succeeded');
  await take(10, 'Succeeded');
  await take(60, 'Succeeded');
  await take(900, 'Failed');
  await take(5000, 'Succeeded', '2 days');
  const { syncs } = (await read('fleet')).body;
  expect(syncs).toEqual([{ kind: 'create', succeeded: 3, failed: 1, p50Seconds: 10, p95Seconds: 60 }]);
  const first = (await read('fleet/operations?kind=create&pageSize=2')).body;
  const rest = (await read(`fleet/operations?kind=create&pageSize=2&pageToken=${first.nextPageToken}`)).body;
  const seconds = [...first.items, ...rest.items].map((item: { seconds: number }) => item.seconds);
  expect(seconds).toEqual([900, 60, 10, 5]);
});

test('lists only agents of platform providers, offline ones first', async () => {
  const join = (tenantId: string, provider: string, name: string, heard: string): Promise<unknown> =>
    api.sql.query(
      `INSERT INTO provider_agents (id, tenant_id, provider_id, name, software_version, last_heartbeat_at)
       SELECT $1, $2, id, $4, '1.0', now() - $5::interval FROM providers WHERE name = $3`,
      [newId(), tenantId, provider, name, heard],
    );
  const admin = await api.token('acme', 'admin');
  await api.send('POST', 'tenants/acme/providers', { token: admin, body: { name: 'own-metal' } });
  await join(api.tenantIds.acme, 'own-metal', 'theirs', '1 second');
  await join(api.tenantIds.platform, HIDDEN_PROVIDER, 'well', '1 second');
  await join(api.tenantIds.platform, HIDDEN_PROVIDER, 'silent', '1 hour');
  const { items } = (await read('fleet/agents')).body;
  expect(items).toMatchObject([
    { name: 'silent', health: 'Offline', leases: 0 },
    { name: 'well', health: 'Healthy' },
  ]);
  // One of them is enough.
  const [{ provider, seconds } = { provider: '', seconds: 0 }] = await api.app
    .get(FleetRepository)
    .silences();
  expect([provider, seconds < 60]).toEqual([HIDDEN_PROVIDER, true]);
});

test('the installation is described without its secrets', async () => {
  const { status, body } = await read('installation');
  expect(status).toBe(200);
  expect(body).toMatchObject({
    settings: expect.arrayContaining([
      { name: 'SECRETS_KEY', source: 'environment', value: null, withheld: true },
      expect.objectContaining({ name: 'LOG_LEVEL', withheld: false }),
    ]),
    key: { behind: 0 },
    backups: { standing: 'Off', newestAt: null, kept: 0 },
  });
  const { status: refused } = await api.send('GET', 'installation', {
    token: await api.token('acme', 'admin'),
  });
  expect(refused).toBe(403);
});

test('a cluster whose member cannot reach discovery has the signal no-discovery', async () => {
  const stuck = [
    { kind: 'Machine', name: 'cp', waitsFor: 'DiscoveryUnreachable', since: SINCE, message: '' },
  ];
  await api.sql.query(`UPDATE clusters SET stuck = $1 WHERE name = 'well'`, [JSON.stringify(stuck)]);
  expect(await names('signal=no-discovery')).toEqual(['acme/well']);
});

test.each([
  { status: 'at-risk', alarm: 'at-risk', state: 'Upgrading', needsAttention: true },
  { status: 'restoring', planned: true, state: 'Degraded', needsAttention: false },
])(
  'a cluster that is $status and $state is counted by its verdict; it needs attention: $needsAttention',
  async ({ state, needsAttention, ...verdict }) => {
    const write = "UPDATE clusters SET state = $1, verdict = $2, stuck = '[]' WHERE name = 'well'";
    await api.sql.query(write, [state, { ...NOT_PROBED, ...verdict }]);
    const metrics = new Metrics();
    exposeFleet(metrics, api.app.get(FleetRepository));
    const text = await metrics.registry.metrics();
    const listed = await names(`verdict=${verdict.status}`);
    const urgent = await names(`verdict=${verdict.status}&needsAttention=true`);
    const [worst] = (await read('fleet/metrics')).body.items;
    await api.sql.query(write, ['Ready', null]);

    expect(text).toContain(
      `quorate_verdict_clusters{verdict="${verdict.status}",planned="${!needsAttention}"} 1`,
    );
    expect(listed).toHaveLength(1);
    expect(urgent).toEqual(needsAttention ? listed : []);
    expect(worst.cluster === 'well').toBe(needsAttention);
  },
);

test('an unknown verdict in a filter is rejected with the known ones', async () => {
  const { status, body } = await read('fleet/clusters?verdict=down');
  expect([status, JSON.stringify(body)]).toEqual([422, expect.stringContaining('at-risk')]);
});
