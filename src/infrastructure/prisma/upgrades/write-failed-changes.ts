/** Records the evidence of a failed change, and what becomes of its machines, in one transaction. */
import { json } from '../../../database/statements/json-columns';
import { markMachine } from '../../../database/statements/write-cluster-state';
import { requestDeprovision } from '../../../database/statements/write-deprovision';
import { cancelRemoval } from '../../../database/statements/write-restore';
import type { FailureRecord } from '../../../domain/planner/model/cluster-step';
import { Prisma } from '../../../generated/prisma/client';
import { beginTakingBack } from '../../../database/statements/begin-taking-back';

export async function writeFailedChanges(
  tx: Prisma.TransactionClient,
  clusterId: string,
  { failedChanges, event, keptRequestIds = [], requestId }: FailureRecord & { readonly requestId?: string },
  at: Date,
): Promise<void> {
  await tx.cluster.updateMany({ where: { id: clusterId }, data: { failedChanges: json(failedChanges) } });
  if (event === 'RolledBack') {
    await beginTakingBack(tx, clusterId);
  }
  for (const id of keptRequestIds) {
    await cancelRemoval(tx, clusterId, id);
    await tx.machine.updateMany({
      where: { requestId: id, clusterId },
      data: { upgradeReplacement: Prisma.DbNull },
    });
  }
  if (requestId !== undefined) {
    await requestDeprovision(tx, clusterId, requestId, at);
    for (const { id } of await tx.machine.findMany({
      where: { requestId, clusterId },
      select: { id: true },
    })) {
      await markMachine(tx, clusterId, id, 'failedAt', at);
    }
  }
}
