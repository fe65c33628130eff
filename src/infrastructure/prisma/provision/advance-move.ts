import { json } from '../../../database/statements/json-columns';
import type { StepOf } from '../../../domain/planner/model/cluster-step';
import type { StoredMove } from '../../../domain/planner/model/move-view';
import type { Prisma } from '../../../generated/prisma/client';
import type { ClusterRow } from '../../../reconcile/cluster/cluster-rows';

/** A managed control plane's placement is the provider of its request set. */
export async function advanceMove(
  tx: Prisma.TransactionClient,
  { id, move }: ClusterRow,
  { state, message, placeWith }: StepOf<'AdvanceMove'>,
): Promise<void> {
  // This update changes nothing; it locks the cluster's row.
  const row = await tx.cluster.update({
    where: { id },
    data: { version: { increment: 0 } },
    select: { move: true },
  });
  const stored = row.move as StoredMove | null;
  if (stored === null || stored.at !== move?.at.toISOString() || stored.providerId !== move.providerId) {
    return;
  }
  await tx.cluster.update({
    where: { id },
    data: { move: json({ ...stored, state, message }) },
    select: { id: true },
  });
  if (placeWith === undefined) {
    return;
  }
  const { providerId } =
    placeWith === 'target'
      ? move
      : await tx.machineRequest.findUniqueOrThrow({ where: { id: placeWith.requestId } });
  const sets = await tx.machineSet.findMany({ where: { clusterId: id, sourceKind: 'managed' } });
  await tx.machineRequestSet.updateMany({
    where: { clusterId: id, machineSetId: { in: sets.map((set) => set.id) } },
    data: { providerId, version: { increment: 1 } },
  });
}
