import type { MachineSetView } from '../../../domain/planner/model/cluster-snapshot';
import type { Prisma } from '../../../generated/prisma/client';
import type { ClusterRow } from '../../../reconcile/cluster/cluster-rows';
import type { Reissue } from '../../../reconcile/cluster/cluster-state.repository';
import { addRequests } from './add-machine-requests';

/** Replaces a request by one to the set's current provider. A repair that waited for the old one waits for the new one. */
export async function reissueRequest(
  tx: Prisma.TransactionClient,
  cluster: ClusterRow,
  set: MachineSetView,
  { requestId, alive, at }: Reissue,
): Promise<void> {
  await tx.machineRequest.updateMany({
    where: { id: requestId, deprovisionRequestedAt: null },
    data: { deprovisionRequestedAt: at, version: { increment: 1 } },
  });
  const [replacementRequestId] = await addRequests(tx, cluster, set, alive);
  if (replacementRequestId !== undefined) {
    await tx.remediation.updateMany({
      where: { clusterId: cluster.id, replacementRequestId: requestId, endedAt: null },
      data: { replacementRequestId },
    });
  }
}
