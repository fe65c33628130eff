/** Finds overdue reconciles in PostgreSQL, so that a lost queue message loses no work. */
import type { Client, Pool } from 'pg';
import { IS_BULK } from '../../../database/statements/queue-classes';

const SWEEP_BATCH = 500;

/** Selects due reconciles round-robin by tenant and class, so that no backlog can fill the batch. */
const DUE = `
  SELECT key FROM (
    SELECT key, due_at, row_number() OVER (
      PARTITION BY tenant_id, ${IS_BULK} ORDER BY CASE WHEN ${IS_BULK} THEN bulk_since END, due_at) AS turn
    FROM reconcile_keys k WHERE due_at <= now() AND (owner IS NULL OR lease_expires_at < now())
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

/** Schedules reconciles for clusters whose outbox row was lost, as in a restore. Runs when a replica becomes leader. */
export async function insertMissingKeys(session: Client): Promise<void> {
  await session.query(MISSING);
}
