/** Finds due keys in PostgreSQL, so that a lost queue message loses no work. Runs in the leader's session. */
import type { Client, Pool } from 'pg';

const SWEEP_BATCH = 500;
const KEY = /^cluster:([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})$/;

/**
 * Takes the tenant from the cluster's row, because a platform-owned request can wake a tenant's cluster. A hint
 * during a reconcile always sets `due_at` after `started_at`, which is how the release detects it.
 */
const MARK_DUE = `
  INSERT INTO reconcile_keys (key, tenant_id, due_at)
  SELECT 'cluster:' || id, tenant_id, clock_timestamp() FROM clusters WHERE id = ANY($1::uuid[]) ORDER BY 1
  ON CONFLICT (key) DO UPDATE
  SET due_at = greatest(clock_timestamp(), reconcile_keys.started_at + interval '1 microsecond')
  RETURNING key`;

/** The key of a deleted cluster may need one last reconcile to be removed. */
const MARK_DUE_GONE = `
  UPDATE reconcile_keys
  SET due_at = greatest(clock_timestamp(), started_at + interval '1 microsecond')
  WHERE key = ANY($1) RETURNING key`;

/** @returns the keys that now have a row. */
export async function markDue(session: Client, keys: readonly string[]): Promise<string[]> {
  const ids = keys.flatMap((key) => KEY.exec(key)?.[1] ?? []);
  if (ids.length === 0) {
    return [];
  }
  const { rows } = await session.query<{ key: string }>({ name: 'mark-due', text: MARK_DUE, values: [ids] });
  const marked = rows.map((row) => row.key);
  const others = keys.filter((key) => !marked.includes(key));
  if (others.length === 0) {
    return marked;
  }
  const gone = await session.query<{ key: string }>(MARK_DUE_GONE, [others]);
  return [...marked, ...gone.rows.map((row) => row.key)];
}

/** Takes keys round-robin by tenant, so that one tenant cannot fill the batch. */
const DUE = `
  SELECT key FROM (
    SELECT key, due_at, row_number() OVER (PARTITION BY tenant_id ORDER BY due_at) AS turn
    FROM reconcile_keys WHERE due_at <= now() AND (owner IS NULL OR lease_expires_at < now())
  ) due ORDER BY turn, due_at LIMIT ${SWEEP_BATCH}`;

export async function dueKeys(session: Client | Pool): Promise<string[]> {
  const { rows } = await session.query<{ key: string }>({ name: 'sweep-due', text: DUE });
  return rows.map((row) => row.key);
}

const MISSING = `
  INSERT INTO reconcile_keys (key, tenant_id)
  SELECT 'cluster:' || c.id, c.tenant_id FROM clusters c
  WHERE NOT EXISTS (SELECT FROM reconcile_keys k WHERE k.key = 'cluster:' || c.id)
  ON CONFLICT DO NOTHING`;

/** Adds keys for clusters whose outbox row was lost, as in a restore. Runs when a replica becomes leader. */
export async function insertMissingKeys(session: Client): Promise<void> {
  await session.query(MISSING);
}
