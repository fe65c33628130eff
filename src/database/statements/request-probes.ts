import { Prisma } from '../../generated/prisma/client';
import { INSERT_OUTBOX } from './write-outbox';

/**
 * Has the control-plane machines of the clusters `c` that match `which` probed now, at most once in 30 seconds. It skips
 * machines whose API server is known to be down, because the reconciler already polls those.
 */
export async function requestProbes(
  client: Pick<Prisma.TransactionClient, '$executeRaw'>,
  which: Prisma.Sql,
): Promise<void> {
  // Skip locked rows to avoid deadlocks with reconcilers, which are storing fresh probe results anyway.
  await client.$executeRaw`
    WITH marked AS (
      UPDATE machines SET event_at = now() WHERE id IN (
        SELECT m.id FROM clusters c
        JOIN machines m ON m.cluster_id = c.id
        JOIN machine_sets s ON s.id = m.machine_set_id AND s.role = 'control-plane'
        WHERE ${which} AND 'true' IN (m.facts ->> 'kubernetesReady', m.facts ->> 'kubernetesServes')
          AND (m.event_at IS NULL OR m.event_at < now() - interval '30 seconds')
        FOR NO KEY UPDATE OF m SKIP LOCKED)
      RETURNING cluster_id
    )
    ${INSERT_OUTBOX}
    SELECT tenant_id, 'Cluster', id, 'updated', 'cluster:' || id FROM clusters
    WHERE id IN (SELECT cluster_id FROM marked)`;
}
