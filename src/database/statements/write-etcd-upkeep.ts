/**
 * Records a round of etcd maintenance, and keeps it apart from snapshots: etcd cannot finish a defragmentation while a
 * snapshot is open, and serves nothing meanwhile. Both need the claim on the cluster's backup schedule. A claim without
 * `startedAt` is the round's.
 */
import { Prisma } from '../../generated/prisma/client';
import { excludesBackupsUntil } from '../../domain/planner/etcd/upkeep-round';
import type { EtcdUpkeep } from '../../domain/planner/model/stored/etcd';
import { DomainError } from '../../domain/shared/errors';
import type { ClusterRow } from '../../reconcile/cluster/cluster-rows';
import { showTransfer } from './backup-status';
import { json } from './json-columns';

type Tx = Prisma.TransactionClient;
type Cluster = Pick<ClusterRow, 'id' | 'tenantId' | 'name'>;

/** @throws DomainError `stale` if a member is about to be defragmented, and a backup has begun since that was planned. */
export async function writeEtcdUpkeep(tx: Tx, cluster: Cluster, round: EtcdUpkeep): Promise<void> {
  const { id } = cluster;
  const until = excludesBackupsUntil(round);
  if (until === undefined) {
    await tx.backupSchedule.updateMany({
      where: { clusterId: id, startedAt: null },
      data: { claimedUntil: null },
    });
  }
  const hasCancelled = until !== undefined && (await takeClaim(tx, cluster, round, until));
  if (hasCancelled) {
    await showTransfer(tx, cluster, { transfer: null });
  }
  const etcdUpkeep = json({ ...round, ...(hasCancelled && { backupCancelledAt: round.updatedAt }) });
  await tx.cluster.update({
    where: { id },
    data: { etcdUpkeep, ...(round.cause === 'request' && { defragmentRequest: Prisma.DbNull }) },
    select: { id: true },
  });
}

/** @returns whether that has cancelled a running backup. It stays due. */
async function takeClaim(
  tx: Tx,
  { id: clusterId, tenantId, name: clusterName }: Cluster,
  { pending, updatedAt }: EtcdUpkeep,
  claimedUntil: Date,
): Promise<boolean> {
  // The update changes nothing; it locks the row.
  const held = await tx.backupSchedule.upsert({
    where: { clusterId },
    create: { clusterId, tenantId, clusterName },
    update: { failures: { increment: 0 } },
  });
  const isRunning = held.startedAt !== null && held.claimedUntil !== null && held.claimedUntil > updatedAt;
  if (isRunning && pending !== undefined) {
    throw new DomainError('stale', 'SPEC_CHANGED', 'a backup has begun meanwhile');
  }
  await tx.backupSchedule.updateMany({
    where: { clusterId },
    data: { claimedBy: null, startedAt: null, claimedUntil },
  });
  return isRunning;
}
