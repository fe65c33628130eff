/** A real three-member etcd with a small quota runs out of space, and the real reconciler recovers it. */
import { until } from '../support/simulated-cloud';
import { clientSocket } from '../../src/simulator/etcd/client-socket';
import { GatewayClient, type Json, toBase64 } from '../../src/simulator/etcd/gateway-client';
import { ClusterFixture, LIMIT_MS } from '../support/cluster-fixture';

jest.setTimeout(3 * LIMIT_MS);

/** The soak test leaves the alarm to the once-a-minute probe, and also restores the backup. */
const isSoak = process.env['QUORATE_SOAK'] === '1';
const QUOTA_BYTES = 8 * 2 ** 20;
let world: ClusterFixture;
let id: string;
let members: GatewayClient[];

const ready = (): Promise<boolean> =>
  until('the cluster is Ready', async () => (await world.state(id)) === 'Ready', LIMIT_MS);
const call = (path: string, body: Json): Promise<Json> => members[0]!.call(`/v3/${path}`, body, 30_000);
const put = (key: string, value: string): Promise<boolean> =>
  call('kv/put', { key: toBase64(key), value: toBase64(value) }).then(
    () => true,
    (error: unknown) => {
      expect(String(error)).toContain('database space exceeded');
      return false;
    },
  );
const statuses = (): Promise<Json[]> =>
  Promise.all(members.map((one) => one.call('/v3/maintenance/status', {})));
const keptKeys = (): Promise<unknown[]> =>
  Promise.all(
    members.map(
      async (one) =>
        (await one.call('/v3/kv/range', { key: toBase64('kept/'), range_end: toBase64('kept0') })).kvs,
    ),
  );

async function fill(keyOf: (n: number) => string): Promise<void> {
  for (let n = 0; await put(keyOf(n), 'x'.repeat(64 * 1024)); n += 1) {
    expect(n).toBeLessThan(2000);
  }
}

async function reconcileNow(): Promise<void> {
  await world.sql.query('UPDATE machines SET facts_at = NULL');
  await world.hint(id);
}

beforeAll(async () => {
  world = await ClusterFixture.start({}, 'real');
  id = await world.create('full', 'm', 3, 3600);
  await world.patch(id, `cluster: { etcd: { extraArgs: { quota-backend-bytes: "${QUOTA_BYTES}" } } }`);
  await ready();
  members = world.cloud.files.loadAll().map(({ ports }) => new GatewayClient(clientSocket(ports.etcdClient)));
});
afterAll(async () => {
  members.forEach((one) => one.close());
  await world.stop();
});

test('after churn, etcd becomes writable again with every key and without an election', async () => {
  await Promise.all(Array.from({ length: 100 }, (_, n) => put(`kept/${n}`, String(n))));
  const keys = await keptKeys();
  const before = await statuses();
  await fill(() => 'churn');
  if (!isSoak) {
    await reconcileNow();
  }
  await until(
    'the alarm is disarmed',
    async () => (await world.events(id, 'EtcdSpaceRecovered'))[0],
    LIMIT_MS,
  );
  expect(await put('after', 'the alarm')).toBe(true);
  await ready();

  expect(keys[0]).toHaveLength(100);
  expect(await keptKeys()).toEqual(keys);
  const after = await statuses();
  expect(after).toMatchObject(before.map(({ leader, raftTerm }) => ({ leader, raftTerm })));
  expect(Math.max(...after.map(({ dbSize }) => Number(dbSize)))).toBeLessThan(QUOTA_BYTES / 4);
  const { rows } = await world.sql.query<{ leads: boolean }>(
    `SELECT m.facts #> '{etcd,leaderId}' = m.facts #> '{etcd,memberId}' AS leads
     FROM step_journal j JOIN machines m ON m.hostname = j.target WHERE j.type = 'DefragmentEtcd'
       AND j.started_at > (SELECT max(verified_at) FROM etcd_backups WHERE snapshot_bytes > $1) ORDER BY j.started_at`,
    [QUOTA_BYTES / 2],
  );
  expect(rows.map(({ leads }) => leads)).toEqual([false, false, true]);
  expect(await world.overlaps(id)).toBe(0);
});

if (isSoak) {
  test('a backup taken during the alarm restores to a writable cluster', async () => {
    const [backup] = await world.backups(id);
    const copy = await world.create('copy', 'xs', 1, 3600, backup?.id);
    await until('the copy is Ready', async () => (await world.state(copy)) === 'Ready', LIMIT_MS);
    expect(
      await world.kubernetes(copy, '/api/v1/namespaces/default', { metadata: { labels: { a: 'b' } } }),
    ).toBeDefined();
  });
}

test('data that really exceeds the quota is explained', async () => {
  // The first rounds still free a few pages.
  for (let round = 0; (await world.events(id, 'EtcdFull')).length === 0; round += 1) {
    expect(round).toBeLessThan(5);
    await fill((n) => `large/${round}/${n}`);
    // Skips the pause between two rounds.
    await world.sql.query('UPDATE clusters SET etcd_upkeep = NULL');
    await reconcileNow();
    await until(
      'the round ends',
      async () =>
        (await world.sql.query("SELECT FROM clusters WHERE etcd_upkeep ? 'outcome'")).rowCount === 1,
      LIMIT_MS,
    );
  }
  await until(
    'the cluster explains it',
    async () =>
      /of its 8 MiB quota after defragmentation.*delete Kubernetes objects/.test(await world.explain(id)),
    LIMIT_MS,
  );
  expect(await put('after', 'the alarm')).toBe(false);
});
