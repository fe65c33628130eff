/** Deletes old operations, events and expired login tokens, for a few clusters at a time. */
import type { Client } from 'pg';

const CLUSTERS = 20;
const ROWS = 1_000;
const KEPT_DAYS = 90;
/** How many of an existing cluster's newest operations and events are kept, regardless of age. */
const KEPT = 500;

const prune = (table: string, order: string, end: string, days: number): string => `
  DELETE FROM ${table} WHERE id IN (
    SELECT id FROM (
      SELECT id, ${end} AS ended_at FROM ${table} WHERE tenant_id = $1 AND cluster_id = $2 ORDER BY ${order} DESC
      OFFSET (SELECT CASE WHEN EXISTS (SELECT FROM clusters WHERE id = $2) THEN ${KEPT} ELSE 0 END)
    ) older WHERE ended_at < now() - interval '${days} days' LIMIT ${ROWS}
  )`;

const EVENTS = prune('events', 'last_at', 'last_at', KEPT_DAYS);
/** Operations are kept a day longer than events, because a deleted cluster's events are found through them. */
const OPERATIONS = prune('operations', 'created_at', 'finished_at', KEPT_DAYS + 1);

const NEXT = `
  SELECT tenant_id, cluster_id FROM operations WHERE (tenant_id, cluster_id) > ($1, $2)
  ORDER BY tenant_id, cluster_id LIMIT 1`;

const LOGINS = `
  DELETE FROM api_tokens WHERE id IN (
    SELECT id FROM api_tokens WHERE subject IS NOT NULL AND expires_at < now() - interval '${KEPT_DAYS} days' LIMIT ${ROWS}
  )`;

const NOBODY = '00000000-0000-0000-0000-000000000000';
const START = [NOBODY, NOBODY];

export class HistoryPruner {
  private last = START;

  async prune(session: Client): Promise<void> {
    await session.query(LOGINS);
    for (let n = 0; n < CLUSTERS; n += 1) {
      const { rows } = await session.query<{ tenant_id: string; cluster_id: string }>(NEXT, this.last);
      const [next] = rows;
      if (next === undefined) {
        this.last = START;
        return;
      }
      this.last = [next.tenant_id, next.cluster_id];
      await session.query(EVENTS, this.last);
      await session.query(OPERATIONS, this.last);
    }
  }
}
