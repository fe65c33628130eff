/** Tells a tenant of expired backups that its bucket does not let Quorate delete. */
import { recordEvent } from '../../../database/statements/write-cluster-state';
import { DAY_MS } from '../../../domain/shared/units';
import type { Prisma } from '../../../generated/prisma/client';

const RETRY_DAYS = 30;

/** Records a failed deletion, and forgets the backup once deletions have failed for too long. */
export async function recordUndeleted(
  tx: Prisma.TransactionClient,
  backupId: string,
  why: string,
  at: Date,
): Promise<void> {
  const backup = await tx.etcdBackup.findUnique({ where: { id: backupId } });
  if (backup === null || (await tx.backupPlace.count({ where: { backupId } })) === 0) {
    return;
  }
  const { tenantId, clusterId, deleteFailedAt, verifiedAt } = backup;
  const cluster = { tenantId, id: clusterId };
  const object = `the expired backup ${clusterId}/${backupId}`;
  const isGivenUp = deleteFailedAt !== null && at.getTime() - deleteFailedAt.getTime() >= RETRY_DAYS * DAY_MS;
  if (isGivenUp) {
    const message = `${object} stays in your bucket, and you must delete it yourself: ${why}`;
    await recordEvent(tx, cluster, { type: 'Warning', reason: 'BackupLeftInBucket', message });
  }
  // An upload that failed was reported then, and has seldom left an object.
  if (isGivenUp || verifiedAt === null) {
    await tx.backupPlace.deleteMany({ where: { backupId } });
    await tx.etcdBackup.deleteMany({ where: { id: backupId } });
    return;
  }
  const reported = await tx.etcdBackup.count({ where: { clusterId, deleteFailedAt: { not: null } } });
  await tx.etcdBackup.updateMany({
    where: { id: backupId, deleteFailedAt: null },
    data: { deleteFailedAt: at },
  });
  // One notification covers all backups that expire while the bucket fails.
  if (reported === 0) {
    const message = `${object} could not be deleted: ${why}; retrying every hour for ${RETRY_DAYS} days`;
    await recordEvent(tx, cluster, { type: 'Warning', reason: 'BackupNotDeleted', message });
  }
}
