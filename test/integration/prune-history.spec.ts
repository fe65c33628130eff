import { Client } from 'pg';
import { HistoryPruner } from '../../src/infrastructure/prisma/events/prune-history';
import { newId } from '../../src/platform/ids';
import { createReconcileFixture, type ReconcileFixture } from '../support/reconcile-fixture';

let world: ReconcileFixture;
let tenant: string;
let leader: Client;
beforeAll(async () => {
  world = await createReconcileFixture();
  tenant = await world.tenant();
  leader = new Client(world.database.systemUrl);
  await leader.connect();
});
afterAll(async () => {
  await leader.end();
  await world.close();
});

/** Adds one operation and one event for each day in the range. */
async function live(clusterId: string, from: number, to: number, state = 'Succeeded'): Promise<void> {
  await world.sql(
    `INSERT INTO operations (id, tenant_id, cluster_id, kind, state, requested_by, created_at, finished_at)
     SELECT gen_random_uuid(), $1, $2, 'sync', $5, 'me', at, CASE $5 WHEN 'Succeeded' THEN at END
     FROM (SELECT now() - n * interval '1 day' AS at FROM generate_series($3::int, $4) n) days`,
    [tenant, clusterId, from, to, state],
  );
  await world.sql(
    `INSERT INTO events (id, tenant_id, cluster_id, type, reason, message, last_at)
     SELECT gen_random_uuid(), $1, $2, 'Normal', $5, n, now() - n * interval '1 day' FROM generate_series($3::int, $4) n
     ON CONFLICT DO NOTHING`,
    [tenant, clusterId, from, to, state],
  );
}

async function left(clusterId: string): Promise<number[]> {
  const [row] = await world.sql<{ operations: number; events: number }>(
    `SELECT (SELECT count(*)::int FROM operations WHERE cluster_id = $1) AS operations,
            (SELECT count(*)::int FROM events WHERE cluster_id = $1) AS events`,
    [clusterId],
  );
  return [row?.operations ?? 0, row?.events ?? 0];
}

test('pruning keeps the last 90 days, and the newest history of each existing cluster', async () => {
  const { id: old } = await world.cluster(tenant);
  const { id: quiet } = await world.cluster(tenant);
  const { id: busy } = await world.cluster(tenant);
  const gone = newId();
  const justGone = newId();
  await live(old, 100, 699);
  await live(old, 1_000, 1_000, 'Running');
  await live(quiet, 400, 410);
  for (let n = 0; n < 10; n += 1) {
    await live(busy, 1, 80);
  }
  await live(gone, 92, 95);
  await live(justGone, 80, 99);
  // With more clusters than fit in a batch, pruning continues where it stopped.
  for (let n = 0; n < 20; n += 1) {
    await live(newId(), 100, 100);
  }
  const pruner = new HistoryPruner();
  await pruner.prune(leader);
  await pruner.prune(leader);
  expect(await left(old)).toEqual([501, 500]);
  expect(await left(quiet)).toEqual([11, 11]);
  expect(await left(busy)).toEqual([800, 80]);
  expect(await left(gone)).toEqual([0, 0]);
  expect(await left(justGone)).toEqual([11, 10]);
  expect(await world.sql('SELECT DISTINCT cluster_id FROM operations')).toHaveLength(4);
});

test('pruning removes login tokens that expired over 90 days ago, and no others', async () => {
  const token = (name: string, subject: string | null, days: number) =>
    world.sql(
      `INSERT INTO api_tokens (id, tenant_id, name, role, hash, subject, expires_at)
       VALUES (gen_random_uuid(), $1, $2, 'viewer', $3, $4, now() - $5 * interval '1 day')`,
      [tenant, name, Buffer.from(name), subject, days],
    );
  await token('login-old', 'idp:ann', 91);
  await token('login-new', 'idp:ann', 89);
  await token('robot', null, 91);
  await new HistoryPruner().prune(leader);
  expect(await world.sql('SELECT name FROM api_tokens ORDER BY 1')).toEqual([
    { name: 'login-new' },
    { name: 'robot' },
  ]);
});
