import { DomainError } from '../../domain/shared/errors';
import type { OperationRow } from '../operations/operation.repository';
import type { ClusterMachineRow, ClusterRow } from './cluster.repository';
import { refuse, refuseReplacement } from './evaluate-cluster-actions';

export function refuseUnlessForceable({ stuck }: ClusterRow, { name }: ClusterMachineRow): void {
  if (!stuck.some((one) => one.forceable && one.name === name)) {
    const message = `the removal of machine ${name} is not waiting for an offline provider`;
    throw new DomainError('refused', 'NOT_FORCEABLE', message);
  }
}

export function refuseUnlessReplaceable(
  { name, deleteRequestedAt }: ClusterRow,
  machine: ClusterMachineRow,
  running: OperationRow | undefined,
): void {
  if (deleteRequestedAt !== null) {
    throw new DomainError('refused', 'CLUSTER_DELETING', `cluster ${name} is being deleted`);
  }
  refuse(refuseReplacement(machine));
  if (running !== undefined) {
    const message = `another machine of cluster ${name} is being replaced`;
    throw new DomainError('refused', 'REPLACEMENT_PENDING', message);
  }
}
