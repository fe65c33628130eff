/** Updates `clusters.backup`, the planner's summary of backups. Each writer changes only its own keys. */
import { Prisma } from '../../generated/prisma/client';
import type { TransferProgress } from '../../domain/backups/transfer-progress';
import { writeOutbox } from './write-outbox';

type Tx = Prisma.TransactionClient;

/** Matches rows of `etcd_backups` that can be restored. */
export const GOOD_BACKUP = Prisma.sql`retired_at IS NULL AND verified_at IS NOT NULL AND broken IS NULL`;

/** A key whose value is null is removed. */
export async function mergeBackupStatus(tx: Tx, clusterId: string, standing: object): Promise<void> {
  await tx.$executeRaw`
    UPDATE clusters SET backup = jsonb_strip_nulls(coalesce(backup, '{}') || ${JSON.stringify(standing)}::jsonb)
    WHERE id = ${clusterId}::uuid`;
}

/** Shows the progress of a transfer to clients. It changes no plan, so it causes no reconcile. */
export async function showTransfer(
  tx: Tx,
  { id, tenantId }: { readonly id: string; readonly tenantId: string },
  report: Partial<Record<'transfer' | 'restoreTransfer', TransferProgress | null>>,
): Promise<void> {
  await mergeBackupStatus(tx, id, report);
  await writeOutbox(tx, tenantId, [{ kind: 'Cluster', objectId: id, change: 'updated' }]);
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
  const current = await tx.etcdBackup.findMany({ where: { clusterId, abandoned: false, retiredAt: null } });
  const currentIds = current.map(({ id }) => id);
  // A later restore can return to the history that this one leaves.
  await tx.etcdBackup.updateMany({ where: { id: { in: currentIds } }, data: { historyIds: currentIds } });
  // Without that record, as after a restore by an earlier release, no older backup is known to belong to it.
  const history = restored.abandoned ? ((restored.historyIds as string[] | null) ?? []) : currentIds;
  await tx.etcdBackup.updateMany({ where: { clusterId }, data: { abandoned: true } });
  await tx.etcdBackup.updateMany({
    where: { OR: [{ id: backupId }, { id: { in: history }, takenAt: { lt: restored.takenAt } }] },
    data: { abandoned: false },
  });
  await recountNewest(tx, clusterId);
}

/** Undoes `abandonHistory` for a restore that has discarded nothing. `backupIds` are those that were not abandoned. */
export async function resumeHistory(tx: Tx, clusterId: string, backupIds: readonly string[]): Promise<void> {
  await tx.etcdBackup.updateMany({ where: { clusterId }, data: { abandoned: true } });
  await tx.etcdBackup.updateMany({ where: { id: { in: [...backupIds] } }, data: { abandoned: false } });
  await recountNewest(tx, clusterId);
}
