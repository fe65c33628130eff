/**
 * Tests a cluster from creation to deletion with the real reconciler, queue, outbox relay and Talos client, on
 * simulated machines. `.ci/run` repeats it on Redis.
 */
import { ClusterFixture, LIMIT_MS } from '../support/cluster-fixture';
import { eventually } from '../support/reconcile-fixture';

let world: ClusterFixture;
const affiliates = async (): Promise<number | null> =>
  (await world.sql.query('SELECT FROM discovery_affiliates')).rowCount;
beforeAll(async () => {
  world = await ClusterFixture.start();
}, LIMIT_MS);
afterAll(() => world.stop(), LIMIT_MS);

/** Simulates the passage of time by backdating the discovery checks. */
async function removesStaleAffiliates(id: string): Promise<void> {
  await world.sql.query(
    `INSERT INTO discovery_affiliates SELECT cluster_key, 'left-behind', 'x', '{}', expires_at FROM discovery_affiliates LIMIT 1`,
  );
  const age = async (): Promise<void> => {
    await world.sql.query(
      `UPDATE clusters SET discovery = jsonb_set(jsonb_set(discovery, '{lookedAt}', '"2026-01-01T00:20:00Z"'), '{stale}',
         (SELECT coalesce(jsonb_agg(s || '{"since": "2026-01-01T00:00:00Z"}'), '[]') FROM jsonb_array_elements(discovery -> 'stale') s))
       WHERE id = $1 AND discovery IS NOT NULL`,
      [id],
    );
    await world.hint(id);
  };
  const stale = async (): Promise<number | undefined> =>
    (
      await world.sql.query<{ n: number }>(
        `SELECT jsonb_array_length(discovery -> 'stale') AS n FROM clusters WHERE id = $1`,
        [id],
      )
    ).rows[0]?.n;
  await eventually('the first look', async () => typeof (await stale()) === 'number');
  await age();
  await eventually('it is seen stale', async () => (await stale()) === 1);
  expect(await affiliates()).toBe(4);
  await age();
  await eventually('it is removed', async () => (await affiliates()) === 3);
}

/** A restarted process plans from the database alone. If it rendered a config differently, every machine would get it. */
async function restartsWithoutSending(id: string): Promise<void> {
  const sent = async (): Promise<unknown[]> => {
    const text = `SELECT target, started_at FROM step_journal WHERE cluster_id = $1 AND type IN ('ApplyConfig', 'RebootIntoConfig')`;
    return (await world.sql.query(`${text} ORDER BY id`, [id])).rows;
  };
  const passes = async (): Promise<number> => {
    const text = `SELECT fence::int AS n FROM reconcile_keys WHERE key = $1 AND lease_expires_at IS NULL`;
    return (await world.sql.query<{ n: number }>(text, [`cluster:${id}`])).rows[0]?.n ?? 0;
  };
  const before = await sent();
  expect(before).toHaveLength(3);
  await world.restartWorker();
  const last = await passes();
  await world.hint(id);
  await eventually('a pass of the new process', async () => (await passes()) > last);
  expect(await sent()).toEqual(before);
}

test(
  'a three-machine control plane becomes Ready, and its deletion leaves nothing behind',
  async () => {
    const id = await world.create('demo', 'm', 3);
    await eventually('Ready', async () => (await world.state(id)) === 'Ready', LIMIT_MS);

    const machines = await world.sql.query<{ facts: { etcd: { members: unknown[] } } }>(
      'SELECT facts FROM machines WHERE cluster_id = $1',
      [id],
    );
    expect(machines.rows.map((m) => m.facts.etcd.members.length)).toEqual([3, 3, 3]);
    const seen = await world.sql.query(`SELECT state, ready FROM cluster_machines WHERE cluster_id = $1`, [
      id,
    ]);
    expect(seen.rows).toEqual(Array.from({ length: 3 }, () => ({ state: 'Running', ready: true })));
    // The platform's provider is shared, so each request records its tenant for fair ordering.
    const ordered = `SELECT DISTINCT r.ordered_by = c.tenant_id AS own FROM machine_requests r JOIN clusters c ON c.id = r.cluster_id`;
    expect((await world.sql.query(ordered)).rows).toEqual([{ own: true }]);
    await eventually('the operation is done, and each of its steps', async () => {
      const operations = `SELECT state, steps FROM operations WHERE cluster_id = $1`;
      const { rows } = await world.sql.query<{ state: string; steps: { state: string }[] }>(operations, [id]);
      const [{ state, steps } = { state: '', steps: [] }] = rows;
      return state === 'Succeeded' && steps.length > 0 && steps.every((step) => step.state === 'done');
    });
    await restartsWithoutSending(id);
    await removesStaleAffiliates(id);

    await world.delete(id);
    await eventually('gone', async () => (await world.state(id)) === undefined, LIMIT_MS);
    for (const table of [
      'machines',
      'machine_requests',
      'machine_request_sets',
      'machine_sets',
      'cluster_machines',
      'secrets',
      'step_journal',
      'config_patches',
    ]) {
      const { rows } = await world.sql.query<{ left: number }>(
        `SELECT count(*)::int AS left FROM ${table} WHERE cluster_id = $1`,
        [id],
      );
      expect({ table, left: rows[0]?.left }).toEqual({ table, left: 0 });
    }
    expect(world.cloud.list('lab')).toEqual([]);
    expect(await affiliates()).toBe(0);
    const deletion = await world.sql.query(
      `SELECT state FROM operations WHERE cluster_id = $1 AND kind = 'delete'`,
      [id],
    );
    expect(deletion.rows).toEqual([{ state: 'Succeeded' }]);
  },
  3 * LIMIT_MS,
);
