import { json } from '../../../database/statements/json-columns';
import { forgetMachineOf } from '../../../database/statements/write-cluster-state';
import { replaceRestore } from '../../../database/statements/write-restore';
import { isUnfinished } from '../../../domain/planner/model/move-view';
import { withAbandoned, type SiteLoss } from '../../../domain/moves/lost-site';
import { DomainError } from '../../../domain/shared/errors';
import { Prisma, type MachineRequest } from '../../../generated/prisma/client';
import type { ClusterRow } from '../../../reconcile/cluster/cluster-rows';
import type { Abandonment } from '../../../reconcile/cluster/cluster-state.repository';
import { findPlacement, lockMove, lossOf, placeWithSuccessor, writeMove } from './advance-move';

type Tx = Prisma.TransactionClient;

/** Throws `stale` if the loss was withdrawn, or another restore was requested, since the step was planned. */
export async function abandonMachines(tx: Tx, cluster: ClusterRow, abandonment: Abandonment): Promise<void> {
  const { id: clusterId, restore, abandoned } = cluster;
  const { requestIds, nodeIds, isRecovery, at } = abandonment;
  // Without its machines the cluster cannot recover by itself, so the restore can no longer be withdrawn.
  await replaceRestore(tx, cluster, isRecovery && restore ? { ...restore, onlyIfDown: undefined } : restore);
  const requests = await tx.machineRequest.findMany({
    where: { id: { in: [...requestIds] }, clusterId, abandonedAt: null },
    orderBy: { id: 'asc' },
  });
  for (const request of requests) {
    const loss = await lossOf(tx, request.providerId);
    if (loss === undefined) {
      throw new DomainError('stale', 'SPEC_CHANGED', 'the infrastructure is no longer considered lost');
    }
    await placeElsewhere(tx, request, loss, abandonment);
    await handOver(tx, request, at);
  }
  if (requests.length > 0) {
    const data = { abandoned: json(withAbandoned(abandoned, nodeIds)) };
    await tx.cluster.update({ where: { id: clusterId }, data, select: { id: true } });
    await noteLeftRunning(tx, clusterId, abandonment);
  }
}

/** The cluster goes to the site's successor, unless it serves from another provider or an operator has since named one. */
async function placeElsewhere(
  tx: Tx,
  { clusterId, providerId }: MachineRequest,
  loss: SiteLoss,
  { isRecovery, at }: Abandonment,
): Promise<void> {
  const move = await lockMove(tx, clusterId);
  const isNamedSince = move !== undefined && isUnfinished(move) && move.at > loss.at;
  const isPlacedThere = (await findPlacement(tx, clusterId))?.providerId === providerId;
  if ((isRecovery || isPlacedThere) && !isNamedSince) {
    await placeWithSuccessor(tx, clusterId, providerId, move, at);
  }
}

async function noteLeftRunning(tx: Tx, clusterId: string, { leftRunning }: Abandonment): Promise<void> {
  const move = leftRunning.length === 0 ? undefined : await lockMove(tx, clusterId);
  if (move !== undefined) {
    await writeMove(tx, clusterId, { ...move, leftRunning: [...(move.leftRunning ?? []), ...leftRunning] });
  }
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
