/** Records the outcome of a restore drill in the schedule, the backup and the cluster's status. */
import { WARN_AFTER_DRILLS } from '../../../domain/backups/schedule-inspection';
import { formatTime } from '../../../domain/shared/format-time';
import type { Prisma } from '../../../generated/prisma/client';
import type { StoredBackup } from '../../../reconcile/backup/backup-schedule.repository';
import type { DrilledContent, SkippedDrill } from '../../../reconcile/ports/restore-drill';
import { recordEvent } from '../../../database/statements/write-cluster-state';
import { mergeBackupStatus } from '../../../database/statements/backup-status';

export async function recordDrill(
  tx: Prisma.TransactionClient,
  { id, clusterId, tenantId, takenAt }: StoredBackup,
  { at, next }: { at: Date; next: Date },
  result?: DrilledContent | SkippedDrill,
): Promise<void> {
  const isSkipped = result !== undefined && 'needsEtcd' in result;
  const drillFailures = result === undefined ? { increment: 1 } : 0;
  const [schedule] = await tx.backupSchedule.updateManyAndReturn({
    where: { clusterId },
    data: { drillDueAt: next, ...(!isSkipped && { drillFailures }) },
  });
  const failures = schedule?.drillFailures ?? 0;
  if (result !== undefined && !isSkipped) {
    const data = { drilledAt: at, drilledKeys: result.keys, drilledRevision: BigInt(result.revision) };
    await tx.etcdBackup.updateMany({ where: { id }, data });
  }
  await mergeBackupStatus(tx, clusterId, { drill: { at, failures, ...(isSkipped && result) } });
  if (result === undefined && failures === WARN_AFTER_DRILLS) {
    const message = `the restore drill of the backup from ${formatTime(takenAt)} failed ${WARN_AFTER_DRILLS} times in a row`;
    await recordEvent(
      tx,
      { tenantId, id: clusterId },
      { type: 'Warning', reason: 'RestoreDrillFailed', message },
    );
  }
}
