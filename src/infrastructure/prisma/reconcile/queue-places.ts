/** Finds the class and the turn in which a key is queued. */
import { IS_BULK } from '../../../database/statements/queue-classes';
import type { QueuePlace, QueuePlaces } from '../../../reconcile/runtime/reconcile-queue';
import { ReconcileBatch } from './reconcile-batch';
import type { ReconcilePool } from './reconcile-pool';

/**
 * A key competes with those of its tenant that are due or being reconciled. The oldest bulk work goes first. Turn 0 of
 * bulk work is kept for a tenant's only operation, and only for its first minute, so that no tenant's backlog starves.
 */
const PLACES = `
  WITH rivals AS (
    SELECT key, tenant_id, due_at, bulk_since, ${IS_BULK} AS is_bulk FROM reconcile_keys k
    WHERE (due_at <= now() OR key = ANY($1)) AND tenant_id IN (SELECT tenant_id FROM reconcile_keys WHERE key = ANY($1))
  ),
  turns AS (
    SELECT key, is_bulk, row_number() OVER (own ORDER BY CASE WHEN is_bulk THEN bulk_since END, due_at, key)::int
      - (NOT is_bulk OR (count(*) OVER own = 1 AND bulk_since > now() - interval '1 minute') IS TRUE)::int AS turn
    FROM rivals WINDOW own AS (PARTITION BY tenant_id, is_bulk)
  )
  SELECT key, CASE WHEN is_bulk THEN 'bulk' ELSE 'urgent' END AS "workClass", turn FROM turns WHERE key = ANY($1)`;

export class PgQueuePlaces implements QueuePlaces {
  private readonly batch = new ReconcileBatch((keys: readonly string[]) => this.placesOf(keys));

  constructor(private readonly pool: ReconcilePool) {}

  placeOf(key: string): Promise<QueuePlace | undefined> {
    return this.batch.add(key);
  }

  private async placesOf(keys: readonly string[]): Promise<(QueuePlace | undefined)[]> {
    const query = { name: 'queue-places', text: PLACES, values: [keys] };
    const { rows } = await this.pool.query<QueuePlace & { key: string }>(query);
    const places = new Map(rows.map(({ key, ...place }) => [key, place]));
    return keys.map((key) => places.get(key));
  }
}
