import type { Client } from 'pg';

export const BATCH = 500;
const PRUNE_BATCH = 2_000;
const KEPT_MS = 3_600_000;
/** The most tenant IDs in one PostgreSQL notification, which is limited to 8000 bytes. An empty one means all tenants. */
const MAX_NOTIFIED = 200;

export interface PublishedBatch {
  readonly count: number;
  readonly keys: readonly string[];
  readonly lagSeconds: number;
}

/**
 * Marks a key as due. `due_at` always ends up after `started_at`, which tells a running reconcile to run again. A key
 * whose check is overdue stays so, because that shows its verdict to be stale. A running cluster's change is checked at
 * once.
 */
const DUE_NOW = `due_at = greatest(least(coalesce(k.check_at, k.due_at), clock_timestamp()),
                    k.started_at + interval '1 microsecond'),
  check_at = NULL, urgency = CASE k.urgency WHEN 'bulk' THEN 'bulk' ELSE 'urgent' END`;

/** Numbers new outbox rows, makes their clusters due for a reconcile and notifies watches, in one round trip. */
const PUBLISH = `
  -- The inner query is ordered before nextval runs, so sequence numbers follow IDs within a batch.
  WITH numbered AS (
    SELECT id, nextval('outbox_published_seq') AS seq
    FROM (SELECT id FROM outbox WHERE seq IS NULL ORDER BY id LIMIT ${BATCH}) unpublished
  ),
  published AS (
    UPDATE outbox o SET seq = numbered.seq, published_at = clock_timestamp()
    FROM numbered WHERE o.id = numbered.id AND o.id = ANY (ARRAY(SELECT id FROM numbered))
    RETURNING o.tenant_id::text, o.hint_key, o.created_at
  ),
  -- The tenant comes from the cluster, because a platform-owned request can wake a tenant's cluster.
  hinted AS (
    SELECT key, (
      SELECT tenant_id FROM clusters WHERE id = substring(key FROM '^cluster:([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})$')::uuid
    ) AS tenant_id
    FROM (SELECT DISTINCT hint_key AS key FROM published WHERE hint_key IS NOT NULL) keys
  ),
  -- A new key is that of a new cluster.
  due AS (
    INSERT INTO reconcile_keys AS k (key, tenant_id, due_at, urgency, bulk_since)
    SELECT key, tenant_id, clock_timestamp(), 'bulk', clock_timestamp() FROM hinted WHERE tenant_id IS NOT NULL ORDER BY key
    ON CONFLICT (key) DO UPDATE SET ${DUE_NOW} RETURNING key
  ),
  -- The key of a deleted cluster may need one last reconcile to be removed.
  orphaned AS (
    UPDATE reconcile_keys k SET ${DUE_NOW}
    WHERE key = ANY (ARRAY(SELECT key FROM hinted WHERE tenant_id IS NULL)) RETURNING key
  )
  SELECT count(*)::int AS count, ARRAY(SELECT key FROM due UNION ALL SELECT key FROM orphaned) AS keys,
         extract(epoch FROM clock_timestamp() - min(created_at))::float8 AS "lagSeconds",
         pg_notify('quorate_changes',
           CASE WHEN count(DISTINCT tenant_id) > ${MAX_NOTIFIED} THEN '' ELSE string_agg(DISTINCT tenant_id, ',') END)
  FROM published HAVING count(*) > 0`;

export async function publishBatch(session: Client): Promise<PublishedBatch> {
  const { rows } = await session.query<PublishedBatch>({ name: 'outbox-publish', text: PUBLISH });
  return rows[0] ?? { count: 0, keys: [], lagSeconds: 0 };
}

/**
 * Deletes old outbox rows. `outbox_pruned_seq` is set first and survives a rollback, so a watch that resumes from below
 * it gets HTTP 410 slightly early rather than a gap. It is a sequence, because every tenant may read it and no
 * row-level policy hides it. Rows stay until webhooks have been notified of them.
 */
const PRUNE = `
  WITH old AS MATERIALIZED (
    SELECT id, seq FROM outbox
    WHERE seq IS NOT NULL AND published_at < now() - $1 * interval '1 millisecond'
      AND (seq <= (SELECT seq FROM notification_cursor) OR NOT EXISTS (SELECT FROM webhooks))
    ORDER BY seq LIMIT ${PRUNE_BATCH}
  ),
  told AS MATERIALIZED (SELECT setval('outbox_pruned_seq', max(seq)) AS seq FROM old HAVING count(*) > 0)
  DELETE FROM outbox USING old, told WHERE outbox.id = old.id AND told.seq IS NOT NULL`;

export async function pruneOutbox(session: Client): Promise<void> {
  for (;;) {
    const { rowCount } = await session.query(PRUNE, [KEPT_MS]);
    if ((rowCount ?? 0) < PRUNE_BATCH) {
      return;
    }
  }
}
