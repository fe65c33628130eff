/** Updates the operation of a requested repair or defragmentation. The `EndRequest` step ends it, however the cluster does. */
import { isRequestedRepair } from '../../../domain/machines/repair';
import { advanceSteps, type Moment } from '../../../domain/operations/advance-steps';
import { STEP, type Work } from '../../../domain/operations/operation-step';
import type { ClusterPlan } from '../../../domain/planner/model/cluster-plan';
import type { ClusterRows, OperationRow } from '../cluster-rows';

export const isOperatorRequest = ({ kind }: OperationRow): boolean =>
  kind === 'repair' || kind === 'defragment';

export function followRequest(
  operation: OperationRow,
  { marks, cluster: { defragmentRequest, etcdUpkeep } }: ClusterRows,
  { explain }: ClusterPlan,
  moment: Moment,
): OperationRow {
  const isRepair = operation.kind === 'repair';
  const isOpen = isRepair
    ? marks.some(({ kind }) => isRequestedRepair(kind))
    : defragmentRequest !== undefined ||
      (etcdUpkeep?.cause === 'request' && etcdUpkeep.outcome === undefined);
  if (!isOpen) {
    const message = isRepair ? 'the machine was removed' : 'other etcd maintenance took over';
    return { ...operation, state: 'Superseded', message };
  }
  const work: Work = { name: isRepair ? STEP.repair : STEP.defragment, state: 'running', message: '' };
  const steps = advanceSteps(operation, [work], moment);
  return { ...operation, state: 'Running', steps, message: explain.summary };
}
