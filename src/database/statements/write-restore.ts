import { Prisma } from '../../generated/prisma/client';
import type { TransferProgress } from '../../domain/backups/transfer-progress';
import { DomainError } from '../../domain/shared/errors';
import { formatTime } from '../../domain/shared/format-time';
import type { BackupReason } from '../../reconcile/backup/backup-schedule.repository';
import type { ClusterRow, ClusterRows } from '../../reconcile/cluster/cluster-rows';
import type {
  BackupTerms,
  EndedRestore,
  KnownBackup,
  RestoreError,
  RestoreRefusal,
} from '../../reconcile/cluster/cluster-state.repository';
import {
  abandonHistory,
  mergeBackupStatus,
  recountNewest,
  resumeHistory,
  showTransfer,
} from './backup-status';
import { failOperations, failReplacement, recordEvent } from './write-cluster-state';
import { json, readNullable } from './json-columns';
import { syncDeprovisionTerms } from './write-deprovision';
import { nodeNameOf } from '../../domain/machines/reported-names';
import { RestoreView } from '../../domain/planner/model/stored/backups';

type Tx = Prisma.TransactionClient;

/** Notifies the workers of a requested backup, so that it starts at once. */
export const BACKUP_CHANNEL = 'quorate_backups';

export async function askForBackup(
  tx: Tx,
  { id: clusterId, tenantId, name: clusterName }: Pick<ClusterRow, 'id' | 'tenantId' | 'name'>,
  reason: BackupReason,
  at: Date,
  { goal, survivorId }: BackupTerms = {},
): Promise<void> {
  const turn = { dueAt: at, reason };
  await tx.backupSchedule.upsert({
    where: { clusterId },
    create: { clusterId, tenantId, clusterName, ...turn },
    update: { dueAt: at },
  });
  // One backup answers all requests, and the one before a minor upgrade is kept longer than a requested one.
  await tx.backupSchedule.updateMany({
    where: { clusterId, ...(reason === 'request' && { reason: { not: 'minor-upgrade' } }) },
    data: { reason },
  });
  await tx.$executeRaw`
    UPDATE clusters SET backup = coalesce(backup, '{"failures": 0}') || jsonb_build_object('askedAt', ${at.toISOString()}::text)
    WHERE id = ${clusterId}::uuid RETURNING pg_notify(${BACKUP_CHANNEL}, '')`;
  if (goal !== undefined) {
    await mergeBackupStatus(tx, clusterId, { minorUpgrade: { goal, askedAt: at } });
  }
  if (survivorId !== undefined) {
    await mergeBackupStatus(tx, clusterId, { survivor: { machineId: survivorId, askedAt: at } });
  }
}

/**
 * Locks the cluster's row. Throws `stale` if the restore was cancelled or another was requested since the step was planned.
 * @returns whether the cluster is paused or being deleted.
 */
async function lockRestore(tx: Tx, { id, restore }: Pick<ClusterRow, 'id' | 'restore'>): Promise<boolean> {
  // This update changes nothing.
  const row = await tx.cluster.update({
    where: { id },
    data: { version: { increment: 0 } },
    select: { restore: true, pause: true, deleteRequestedAt: true },
  });
  const stored = readNullable(row, 'restore', RestoreView);
  if (stored?.at.getTime() !== restore?.at.getTime()) {
    throw new DomainError('stale', 'SPEC_CHANGED', 'the restore was cancelled or superseded meanwhile');
  }
  return row.pause !== null || row.deleteRequestedAt !== null;
}

/** A transfer can take hours, and its cluster gets no other reconcile meanwhile. So a command that stops the restore ends it. */
export async function recordRestoreTransfer(
  tx: Tx,
  cluster: ClusterRow,
  restoreTransfer: TransferProgress | null,
): Promise<void> {
  if (restoreTransfer !== null && (await lockRestore(tx, cluster))) {
    throw new DomainError('stale', 'SPEC_CHANGED', 'the cluster was paused or deleted meanwhile');
  }
  await showTransfer(tx, cluster, { restoreTransfer });
}

/** Updates a cluster's restore record, unless that is `stale`. */
export async function replaceRestore(
  tx: Tx,
  { id, restore }: Pick<ClusterRow, 'id' | 'restore'>,
  next: object | undefined,
): Promise<void> {
  await lockRestore(tx, { id, restore });
  await tx.cluster.update({
    where: { id },
    data: { restore: next === undefined ? Prisma.DbNull : json(next) },
    select: { id: true },
  });
  await syncDeprovisionTerms(tx, id);
}

/** Clears the recorded state of the etcd that a restore replaces. Its hostnames are kept: the backup has their Nodes. */
export async function beginRestore(
  tx: Tx,
  { cluster, machines, sets, remediations }: ClusterRows,
  begunAt: Date,
  keptRequestIds: readonly string[],
): Promise<void> {
  const { id, manifests, restore } = cluster;
  if (restore === undefined) {
    return;
  }
  // A backup in progress is of the etcd that is being replaced. Without its claim it is never listed.
  await tx.backupSchedule.updateMany({
    where: { clusterId: id },
    data: { claimedBy: null, claimedUntil: null },
  });
  const former = await tx.etcdBackup.findMany({
    where: { clusterId: id, abandoned: false, retiredAt: null },
    select: { id: true },
  });
  await abandonHistory(tx, id, restore.backupId);
  for (const requestId of keptRequestIds) {
    await cancelRemoval(tx, id, requestId);
  }
  for (const { requestId, hostname } of remediations.filter((one) =>
    keptRequestIds.includes(one.requestId),
  )) {
    const message = `a restore reuses ${hostname}, so it was not replaced; ask again once the restore has ended`;
    await failReplacement(tx, cluster, requestId, message);
  }
  const set = sets.find(({ role }) => role === 'control-plane');
  const names = machines.filter((m) => m.setId === set?.id).map(nodeNameOf);
  await replaceRestore(tx, cluster, {
    ...restore,
    begunAt,
    formerBackupIds: former.map((backup) => backup.id),
    formerNodes: [...new Set([...restore.formerNodes, ...names])],
  });
  await tx.cluster.update({
    where: { id },
    data: {
      manifests: json(manifestsAt(manifests, restore.takenAt)),
      bootstrapMachineId: null,
      bootstrapPinnedAt: null,
      bootstrapSentAt: null,
      bootstrappedAt: null,
      membershipChange: Prisma.DbNull,
      strayMembers: [],
      bootstrapManifests: Prisma.DbNull,
    },
  });
}

export async function postponeRestore(tx: Tx, cluster: ClusterRow, at: Date): Promise<void> {
  const { id, restore } = cluster;
  if (restore === undefined) {
    return;
  }
  const { preparingSince: _since, checkedAt: _checked, readFailure: _failure, ...prepared } = restore;
  const { begunAt, formerBackupIds, ...requested } = prepared;
  await replaceRestore(tx, cluster, requested);
  if (begunAt === undefined) {
    return;
  }
  await tx.cluster.update({ where: { id }, data: { bootstrappedAt: at }, select: { id: true } });
  // Release 0.8.0 did not record the backups, so only the next one makes a rebuild use the current history again.
  await askForBackup(tx, cluster, 'schedule', at);
  if (formerBackupIds !== undefined) {
    await resumeHistory(tx, id, formerBackupIds);
  }
}

/** Ends a restore that restored nothing, and fails its operation. A rebuild that it superseded before its wipe resumes. */
export async function dropRestore(
  tx: Tx,
  cluster: Pick<ClusterRow, 'id' | 'tenantId' | 'restore'>,
  error: RestoreError,
): Promise<void> {
  const { superseded, begunAt, mayHaveEnded } = cluster.restore ?? {};
  const resumes = superseded !== undefined && begunAt === undefined;
  await replaceRestore(
    tx,
    cluster,
    resumes ? { ...superseded, ...(mayHaveEnded && { mayHaveEnded }) } : undefined,
  );
  await failOperations(tx, cluster, 'restore', error);
}

/** Takes back a machine that has not been handed to its provider. Its remediation is deleted, so that it can have another. */
export async function cancelRemoval(tx: Tx, clusterId: string, requestId: string): Promise<void> {
  const { count } = await tx.machineRequest.updateMany({
    where: { id: requestId, clusterId, gateOpenedAt: null, deprovisionRequestedAt: { not: null } },
    data: { deprovisionRequestedAt: null, version: { increment: 1 } },
  });
  if (count > 0) {
    await tx.machine.updateMany({ where: { requestId, clusterId }, data: { removal: Prisma.DbNull } });
    await tx.remediation.deleteMany({ where: { clusterId, requestId } });
  }
}

/** After a restore, manifests that were applied later than the backup must be applied again. */
const manifestsAt = (manifests: ClusterRow['manifests'], takenAt: Date): ClusterRow['manifests'] =>
  Object.fromEntries(
    Object.entries(manifests).map(([name, { hash, appliedAt, ...record }]) => [
      name,
      appliedAt !== undefined && appliedAt < takenAt
        ? { ...record, hash, appliedAt }
        : { ...record, ...(hash !== undefined && { revertedHash: hash }) },
    ]),
  );

/** Marks a backup as broken, and verifies it again soon in case the store was only temporarily unmounted. */
async function markBroken(tx: Tx, { restore }: ClusterRow, broken: string): Promise<void> {
  if (restore !== undefined) {
    const data = { broken, readDueAt: new Date() };
    await tx.etcdBackup.updateMany({ where: { id: restore.backupId }, data });
    await recountNewest(tx, restore.clusterId);
  }
}

export async function endRestore(tx: Tx, cluster: ClusterRow, lastRestore: EndedRestore): Promise<void> {
  await replaceRestore(tx, cluster, undefined);
  await mergeBackupStatus(tx, cluster.id, { lastRestore });
}

export async function refuseRestore(
  tx: Tx,
  cluster: ClusterRow,
  { broken, message }: RestoreRefusal,
): Promise<void> {
  await markBroken(tx, cluster, broken);
  await recordEvent(tx, cluster, { type: 'Warning', reason: 'BackupBroken', message });
  await dropRestore(tx, cluster, { code: 'RESTORE_REFUSED', message });
}

export async function restoreOlder(
  tx: Tx,
  cluster: ClusterRow,
  broken: string,
  { id: backupId, takenAt }: KnownBackup,
): Promise<void> {
  const { restore } = cluster;
  if (restore === undefined) {
    return;
  }
  await markBroken(tx, cluster, broken);
  await abandonHistory(tx, cluster.id, backupId);
  await replaceRestore(tx, cluster, { ...restore, backupId, takenAt, readFailure: undefined });
  const manifests = json(manifestsAt(cluster.manifests, takenAt));
  await tx.cluster.update({ where: { id: cluster.id }, data: { manifests } });
  const message = `the backup from ${formatTime(restore.takenAt)} cannot be restored: ${broken}; using the one from ${formatTime(takenAt)} instead`;
  await recordEvent(tx, cluster, { type: 'Warning', reason: 'BackupBroken', message });
}

export async function abandonRestore(
  tx: Tx,
  cluster: ClusterRow,
  message: string,
  bootstrappedAt: Date,
): Promise<void> {
  await dropRestore(tx, cluster, { code: 'RESTORE_REFUSED', message });
  await tx.cluster.update({ where: { id: cluster.id }, data: { bootstrappedAt }, select: { id: true } });
  const { formerBackupIds, mayHaveEnded } = cluster.restore ?? {};
  // Otherwise etcd has been restored, or may have been.
  if (formerBackupIds !== undefined && cluster.bootstrappedAt === undefined && mayHaveEnded !== true) {
    await resumeHistory(tx, cluster.id, formerBackupIds);
  }
}
