import { json } from '../../../database/statements/json-columns';
import { forgetMachineOf } from '../../../database/statements/write-cluster-state';
import { replaceRestore } from '../../../database/statements/write-restore';
import type { StoredMove } from '../../../domain/planner/model/move-view';
import { withAbandoned, type SiteLoss } from '../../../domain/moves/lost-site';
import { DomainError } from '../../../domain/shared/errors';
import { Prisma, type MachineRequest } from '../../../generated/prisma/client';
import type { ClusterRow } from '../../../reconcile/cluster/cluster-rows';
import type { Abandonment } from '../../../reconcile/cluster/cluster-state.repository';

type Tx = Prisma.TransactionClient;

/** Throws `stale` if the loss was withdrawn, or another restore was requested, since the step was planned. */
export async function abandonMachines(
  tx: Tx,
  cluster: ClusterRow,
  { requestIds, nodeIds, at }: Abandonment,
): Promise<void> {
  const { id: clusterId, restore, abandoned } = cluster;
  // Without its machines the cluster cannot recover by itself, so the restore can no longer be withdrawn.
  await replaceRestore(tx, cluster, restore && { ...restore, onlyIfDown: undefined });
  const requests = await tx.machineRequest.findMany({
    where: { id: { in: [...requestIds] }, clusterId, abandonedAt: null },
    orderBy: { id: 'asc' },
  });
  for (const request of requests) {
    const { loss } = await tx.provider.findUniqueOrThrow({ where: { id: request.providerId } });
    if (loss === null) {
      throw new DomainError('stale', 'SPEC_CHANGED', 'the infrastructure is no longer considered lost');
    }
    await placeWithSuccessor(tx, request, loss as unknown as SiteLoss);
    await handOver(tx, request, at);
  }
  if (requests.length > 0) {
    const data = { abandoned: json(withAbandoned(abandoned, nodeIds)) };
    await tx.cluster.update({ where: { id: clusterId }, data, select: { id: true } });
  }
}

/** It replaces any unfinished move, whose machines the restore has discarded. */
async function placeWithSuccessor(
  tx: Tx,
  { clusterId, requestSetId }: MachineRequest,
  loss: SiteLoss,
): Promise<void> {
  const move: Omit<StoredMove, 'message'> = { ...loss, overridesWindow: true, state: 'done' };
  await tx.cluster.update({ where: { id: clusterId }, data: { move: json(move) }, select: { id: true } });
  await tx.machineRequestSet.updateMany({
    where: { id: requestSetId },
    data: { providerId: loss.providerId, version: { increment: 1 } },
  });
}

/** Leaves the request to its provider, which stops the machine and keeps its disk whenever an agent returns. */
async function handOver(tx: Tx, request: MachineRequest, at: Date): Promise<void> {
  const { id } = request;
  await tx.machineRequest.deleteMany({
    where: { id, OR: [{ fencingToken: 0n }, { phase: 'Deprovisioned' }] },
  });
  const terms = { abandonedAt: at, keepDisk: true, onlyIfStopped: false };
  await tx.machineRequest.updateMany({
    where: { id },
    data: {
      ...terms,
      deprovisionRequestedAt: request.deprovisionRequestedAt ?? at,
      gateOpenedAt: request.gateOpenedAt ?? at,
      gateReason: 'MachineGone',
      // An agent that is still creating the machine must not add it to the cluster.
      fencingToken: { increment: 1 },
      leaseHolder: null,
      leaseExpiresAt: null,
      nextAttemptAt: null,
      lastError: Prisma.DbNull,
      powerAction: null,
      version: { increment: 1 },
    },
  });
  await forgetMachineOf(tx, { ...request, ...terms });
}
