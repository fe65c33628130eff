/** Records a machine's Talos upgrade before it is sent. */
import type { SentUpgrade } from '../../../domain/planner/model/stored/machine-upgrade';
import { DomainError } from '../../../domain/shared/errors';
import type { ClusterRow } from '../../../reconcile/cluster/cluster-rows';
import { json } from '../../../database/statements/json-columns';
import type { Prisma } from '../../../generated/prisma/client';

/** It locks the cluster's row, so that a sync which returns to the running release either sees the upgrade or stops it. */
export async function writeUpgradeStart(
  tx: Prisma.TransactionClient,
  { id: clusterId, generation }: Pick<ClusterRow, 'id' | 'generation'>,
  machineId: string,
  upgrade: SentUpgrade,
): Promise<void> {
  const { count } = await tx.cluster.updateMany({
    where: { id: clusterId, generation },
    data: { generation },
  });
  if (count === 0) {
    throw new DomainError('stale', 'SPEC_CHANGED', 'the template has changed since the upgrade was planned');
  }
  await tx.machine.updateMany({ where: { id: machineId, clusterId }, data: { upgrade: json(upgrade) } });
}
