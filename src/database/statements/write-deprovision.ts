/** Database writes for deprovisioning. Its conditions are copied to the machine request: agents cannot read the cluster. */
import type { GateReason } from '../../domain/planner/model/cluster-step';
import { deprovisionTerms, plainTerms } from '../../domain/providers/deprovision-terms';
import { Prisma } from '../../generated/prisma/client';
import { hasDataDisk } from './has-data-disk';
import { readNullable } from './json-columns';
import { RestoreView } from '../../domain/planner/model/stored/backups';
import { isEtcdGivenUp } from '../../domain/planner/observe/etcd/waiting-restore';

type Tx = Prisma.TransactionClient;

const NOT_WIPED: GateReason[] = ['MachineGone', 'ResetSkipped'];

/** `approvedAt` passes on a person's approval of the deletion, which ends the provider's refusal. */
export async function requestDeprovision(
  tx: Tx,
  clusterId: string,
  id: string,
  at: Date,
  approvedAt?: Date,
): Promise<void> {
  if (approvedAt !== undefined) {
    await tx.machineRequest.updateMany({
      where: { id },
      data: {
        deletionApprovedAt: approvedAt,
        lastError: Prisma.DbNull,
        nextAttemptAt: null,
        version: { increment: 1 },
      },
    });
  }
  await tx.machineRequest.updateMany({
    where: { id, deprovisionRequestedAt: null },
    data: { deprovisionRequestedAt: at, version: { increment: 1 } },
  });
  await syncDeprovisionTerms(tx, clusterId);
}

export async function openGate(
  tx: Tx,
  clusterId: string,
  id: string,
  gateReason: GateReason,
  gateOpenedAt: Date,
): Promise<void> {
  await tx.machineRequest.updateMany({
    where: { id, gateOpenedAt: null },
    data: {
      gateOpenedAt,
      gateReason,
      ...(gateReason === 'DisksKept' && { keepDisk: true }),
      version: { increment: 1 },
    },
  });
  await syncDeprovisionTerms(tx, clusterId);
}

/**
 * Copies to a cluster's machine requests whether a machine must be stopped and its disk kept. Call it in the
 * transaction that allows deprovisioning or changes the restore.
 */
export async function syncDeprovisionTerms(tx: Tx, clusterId: string): Promise<void> {
  const requests = await tx.machineRequest.findMany({
    where: {
      clusterId,
      phase: { not: 'Deprovisioned' },
      abandonedAt: null,
      OR: [{ gateReason: { in: NOT_WIPED } }, { keepDisk: true }, { onlyIfStopped: true }],
    },
    orderBy: { id: 'asc' },
  });
  if (requests.length === 0) {
    return;
  }
  const { restore, deleteRequestedAt } = await tx.cluster.findUniqueOrThrow({
    where: { id: clusterId },
    select: { restore: true, deleteRequestedAt: true },
  });
  const stored = readNullable({ restore }, 'restore', RestoreView);
  const cluster = {
    isDeleting: deleteRequestedAt !== null,
    restore: isEtcdGivenUp(stored) ? stored : undefined,
  };
  const sets = await tx.machineSet.findMany({ where: { clusterId, role: 'control-plane' } });
  const controlPlane = await tx.machineRequestSet.findMany({
    where: { clusterId, machineSetId: { in: sets.map(({ id }) => id) } },
  });
  for (const request of requests) {
    const isWorker = !controlPlane.some(({ id }) => id === request.requestSetId);
    const mayHoldEtcd = !isWorker && NOT_WIPED.some((reason) => reason === request.gateReason);
    const mayHoldVolumes = isWorker || hasDataDisk(request) || request.gateReason === 'DisksKept';
    const terms = mayHoldEtcd
      ? deprovisionTerms(cluster, request)
      : plainTerms(cluster.isDeleting, request.keepDisk && mayHoldVolumes);
    if (terms.onlyIfStopped !== request.onlyIfStopped || terms.keepDisk !== request.keepDisk) {
      // Clear the request's retry delay, because the provider's refusal applied to the old conditions.
      await tx.machineRequest.updateMany({
        where: { id: request.id },
        data: { ...terms, nextAttemptAt: null },
      });
    }
  }
}
