/** Executes the steps of an etcd restore up to its wipe. */
import { damageOf } from '../../../domain/backups/evaluate-damage';
import type { StepOf } from '../../../domain/planner/model/cluster-step';
import { REBUILD_ACTOR } from '../../../domain/planner/observe/etcd/observe-restore';
import { formatTime } from '../../../domain/shared/format-time';
import type { Lease } from '../../runtime/lease';
import type { ClusterRow, ClusterRows } from '../cluster-rows';
import type { StepTools } from '../step-tools';
import { recordReadFailure, requireBackups } from './read-backup';
import { isObsolete, watchRestoreTransfer } from './watch-restore-transfer';

/** Verifies the whole backup. A damaged one ends the restore, and any other failure is tried again. */
export async function checkRestoreBackup(
  tools: StepTools,
  { cluster }: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { store, now } = tools;
  if (cluster.restore === undefined) {
    return; // the restore has already ended
  }
  const restore = { ...cluster.restore, preparingSince: cluster.restore.preparingSince ?? now() };
  // The time limit must also run if no read ever ends.
  await store.recordRestore(lease, cluster, restore);
  try {
    const { archive, keys } = requireBackups(tools.backups);
    const { clusterId, backupId: id } = restore;
    await watchRestoreTransfer(tools, lease, cluster, async (transfer) =>
      archive.verify({ clusterId, id }, await keys.load(clusterId), transfer.signal, transfer.begin('read')),
    );
  } catch (error) {
    if (isObsolete(error)) {
      throw error;
    }
    const broken = damageOf(error);
    if (broken === undefined) {
      throw await recordReadFailure(tools, lease, cluster, restore, error);
    }
    const message = `the backup from ${formatTime(restore.takenAt)} cannot be restored: ${broken}; nothing was changed`;
    return store
      .withEvent({ type: 'Warning', reason: 'RestoreRefused', message })
      .refuseRestore(lease, cluster, { broken, message });
  }
  await store.recordRestore(lease, cluster, { ...restore, checkedAt: now(), readFailure: undefined });
}

/** Begins the wipe, unless the store has failed since the backup was verified. */
export async function beginRestore(
  tools: StepTools,
  { keptRequestIds, undoBackupId }: StepOf<'BeginRestore'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { cluster } = rows;
  const { restore } = cluster;
  if (restore === undefined) {
    return; // the restore has already ended
  }
  if (restore.checkedAt !== undefined) {
    try {
      const { archive, keys } = requireBackups(tools.backups);
      const { clusterId, backupId: id } = restore;
      const parts = archive.read({ clusterId, id }, await keys.load(clusterId));
      await parts.next();
      await parts.return(undefined);
    } catch (error) {
      throw await recordReadFailure(tools, lease, cluster, restore, error);
    }
  }
  const message = `wiping the control plane and restoring etcd to the backup from ${formatTime(restore.takenAt)}${describeUndo(cluster, undoBackupId)}`;
  await tools.store
    .withEvent({ type: 'Warning', reason: 'Restoring', message })
    .beginRestore(lease, rows, tools.now(), keptRequestIds);
}

function describeUndo({ restore, backup }: ClusterRow, undoBackupId: string | undefined): string {
  if (restore === undefined || restore.by === REBUILD_ACTOR) {
    return '';
  }
  const { lastFailure } = backup ?? {};
  const why = lastFailure !== undefined && lastFailure.at >= restore.at ? `: ${lastFailure.message}` : '';
  return undoBackupId === undefined
    ? `; etcd could not be backed up first${why}`
    : `; to undo this, restore backup ${undoBackupId}`;
}

export async function postponeRestore(
  { store, now }: StepTools,
  { because }: StepOf<'PostponeRestore'>,
  { cluster }: ClusterRows,
  lease: Lease,
): Promise<void> {
  const message = `the restore has wiped nothing, and will be prepared again: ${because}`;
  await store
    .withEvent({ type: 'Normal', reason: 'RestorePostponed', message })
    .postponeRestore(lease, cluster, now());
}

export async function failRestore(
  { store }: StepTools,
  { because }: StepOf<'FailRestore'>,
  { cluster }: ClusterRows,
  lease: Lease,
): Promise<void> {
  const message = `the restore failed, and nothing was changed: ${because}`;
  await store
    .withEvent({ type: 'Warning', reason: 'RestoreFailed', message })
    .dropRestore(lease, cluster, { code: 'RESTORE_FAILED', message });
}

/** Ends a restore that is no longer needed, before its wipe. */
export async function withdrawRestore(
  { store, now }: StepTools,
  { because }: StepOf<'WithdrawRestore'>,
  { cluster }: ClusterRows,
  lease: Lease,
): Promise<void> {
  const message = `the restore was withdrawn before anything was wiped: ${because}`;
  await store
    .withEvent({ type: 'Normal', reason: 'RestoreWithdrawn', message })
    .abandonRestore(lease, cluster, message, cluster.bootstrappedAt ?? now());
}
