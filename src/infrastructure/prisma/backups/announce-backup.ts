/** Tells a cluster of a successful backup, without a reconcile if nothing awaits one. */
import { describeNewestBackup } from '../../../domain/backups/evaluate-backup-age';
import { clusterChanged, writeOutbox } from '../../../database/statements/write-outbox';
import type { Prisma } from '../../../generated/prisma/client';
import type { BackupTask, TakenBackup } from '../../../reconcile/backup/backup-schedule.repository';

export async function announceBackup(
  tx: Prisma.TransactionClient,
  task: BackupTask,
  { takenAt, minIntervalSeconds }: TakenBackup,
): Promise<void> {
  const { tenantId, clusterId, reason, failures, wantedSeconds } = task;
  // Otherwise the condition says more than the backup's time.
  const isRoutine =
    reason === 'schedule' &&
    failures === 0 &&
    Math.max(minIntervalSeconds, task.minIntervalSeconds) <= wantedSeconds;
  const isShown = isRoutine && (await showInIdleCluster(tx, clusterId, takenAt));
  await writeOutbox(tx, tenantId, [
    isShown ? { kind: 'Cluster', objectId: clusterId, change: 'updated' } : clusterChanged(clusterId),
  ]);
}

/** @returns false unless its backups were fresh already, and it is watched: any other cluster is checked within a minute. */
async function showInIdleCluster(
  tx: Prisma.TransactionClient,
  clusterId: string,
  takenAt: Date,
): Promise<boolean> {
  const count = await tx.$executeRaw`
    UPDATE clusters c SET updated_at = now(), version = version + 1, conditions = (
      SELECT jsonb_agg(CASE WHEN one ->> 'type' = 'BackedUp'
                       THEN one || jsonb_build_object('message', ${describeNewestBackup(takenAt)}::text) ELSE one END ORDER BY place)
      FROM jsonb_array_elements(c.conditions) WITH ORDINALITY AS listed (one, place))
    WHERE id = ${clusterId}::uuid AND conditions @> '[{"type": "BackedUp", "reason": "Fresh"}]'
      AND EXISTS (SELECT FROM reconcile_keys k
                  WHERE k.key = 'cluster:' || c.id AND k.owner IS NULL AND k.failures = 0
                    AND coalesce(k.check_at, k.due_at) > now() + interval '61 seconds')`;
  return count > 0;
}
