/** Updates `clusters.backup`, the planner's summary of backups. Each writer changes only its own keys. */
import { Prisma } from '../../generated/prisma/client';

type Tx = Prisma.TransactionClient;

/** Matches rows of `etcd_backups` that can be restored. */
export const GOOD_BACKUP = Prisma.sql`retired_at IS NULL AND verified_at IS NOT NULL AND broken IS NULL`;

/** A key whose value is null is removed. */
export async function mergeBackupStatus(tx: Tx, clusterId: string, standing: object): Promise<void> {
  await tx.$executeRaw`
    UPDATE clusters SET backup = jsonb_strip_nulls(coalesce(backup, '{}') || ${JSON.stringify(standing)}::jsonb)
    WHERE id = ${clusterId}::uuid`;
}

/** Recomputes the backup that a rebuild would use: the newest restorable one of etcd's current history. */
export async function recountNewest(tx: Tx, clusterId: string): Promise<void> {
  // Lock the cluster's row first, or this could overwrite a backup that is being recorded.
  await mergeBackupStatus(tx, clusterId, {});
  const found = await tx.etcdBackup.findFirst({
    where: { clusterId, retiredAt: null, verifiedAt: { not: null }, broken: null, abandoned: false },
    orderBy: { takenAt: 'desc' },
  });
  await mergeBackupStatus(tx, clusterId, { newest: found && { id: found.id, takenAt: found.takenAt } });
}

/** Marks the backups whose history a restore of `backupId` leaves. They can still be restored on request. */
export async function abandonHistory(tx: Tx, clusterId: string, backupId: string): Promise<void> {
  const restored = await tx.etcdBackup.findFirst({ where: { id: backupId, clusterId } });
  if (restored === null) {
    return; // the backup is of another cluster
  }
  // After a return to an abandoned history, it is not known which of the older backups belong to it.
  const later = restored.abandoned ? {} : { takenAt: { gte: restored.takenAt } };
  await tx.etcdBackup.updateMany({ where: { clusterId, ...later }, data: { abandoned: true } });
  await tx.etcdBackup.updateMany({ where: { id: backupId }, data: { abandoned: false } });
  await recountNewest(tx, clusterId);
}
