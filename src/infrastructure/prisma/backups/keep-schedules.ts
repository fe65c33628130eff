/** Creates, corrects and orphans the clusters' backup schedules. */
import { WANTED_SECONDS } from '../../../database/statements/wanted-seconds';
import type { Prisma } from '../../../generated/prisma/client';
import type { ChangedRows } from './changed-rows';

/**
 * A cluster's first backup waits for its Kubernetes API, but at most an hour: etcd may hold data while the API is
 * down. If the interval got shorter, the next backup is due one such interval after the last. A failed backup is
 * due at once if the control plane has become available since.
 */
export async function keepSchedules(
  prisma: Prisma.TransactionClient,
  changedRows: ChangedRows,
  now: Date,
): Promise<void> {
  await changedRows.run(
    prisma,
    now,
    (hasChanged) => prisma.$executeRaw`
    WITH changed AS MATERIALIZED (
      SELECT c.id, c.tenant_id, c.name, c.spec, c.backup, c.bootstrapped_at
      FROM clusters c LEFT JOIN backup_schedules s ON s.cluster_id = c.id
      WHERE s.cluster_id IS NULL OR ${hasChanged('c')} OR ${hasChanged('s')}
    )
    INSERT INTO backup_schedules AS s (cluster_id, tenant_id, cluster_name, due_at)
    SELECT c.id, c.tenant_id, c.name,
           greatest(${now}::timestamptz, CASE WHEN s.due_at IS NOT NULL THEN least(s.started_at, ${now}) + i.seconds * interval '1 s' END)
    FROM changed c
    LEFT JOIN backup_schedules s ON s.cluster_id = c.id
    CROSS JOIN LATERAL (
      SELECT wanted, greatest(wanted, (c.backup ->> 'minIntervalSeconds')::int) AS seconds FROM (${WANTED_SECONDS}) w
    ) i
    WHERE c.bootstrapped_at IS NOT NULL AND s.claimed_by IS NULL AND i.wanted > 0
      AND (s.due_at IS NULL OR s.due_at > ${now}::timestamptz + i.seconds * interval '1.1 s')
      AND (s.cluster_id IS NOT NULL OR c.bootstrapped_at < ${now}::timestamptz - interval '1 hour'
           OR EXISTS (SELECT FROM machines m WHERE m.cluster_id = c.id AND m.facts ->> 'kubernetesReady' = 'true'))
    ON CONFLICT (cluster_id) DO UPDATE SET due_at = EXCLUDED.due_at`,
  );
  await prisma.$executeRaw`
    UPDATE backup_schedules s SET due_at = ${now}
    WHERE s.failures > 0 AND s.claimed_by IS NULL AND s.due_at > ${now} AND EXISTS (
      SELECT FROM clusters c, jsonb_to_recordset(c.conditions) AS k (type text, status text, "lastTransitionTime" timestamptz)
      WHERE c.id = s.cluster_id AND k.type = 'Available' AND k.status = 'True'
        AND k."lastTransitionTime" > s.started_at AND k."lastTransitionTime" <= ${now})`;
  await prisma.$executeRaw`
    UPDATE backup_schedules SET orphaned_at = ${now}, retention_seen_at = ${now}, due_at = NULL, claimed_by = NULL
    WHERE orphaned_at IS NULL AND NOT EXISTS (SELECT FROM clusters c WHERE c.id = cluster_id)`;
}
