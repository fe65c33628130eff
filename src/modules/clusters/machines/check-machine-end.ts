import { isForcedBySkippingDrain } from '../../../domain/planner/status/stuck-drains';
import { DELETION_DECISION } from '../../../domain/planner/status/stuck-requests';
import { DomainError } from '../../../domain/shared/errors';
import type { OperationRow } from '../../operations/operation.repository';
import { admitToMachine, type Caller } from './admit-to-machine';
import type { ClusterMachineRow, ClusterRow } from '../cluster-rows';
import {
  refuse,
  refuseReplacement,
  refuseWhileDeleting,
  refuseWhilePaused,
  type Refusal,
} from '../evaluate-cluster-actions';

/** An offered worker is the tenant's to use, but a deletion by a reused ID could hit any VM of the platform. */
export function admitToForcedEnd(caller: Caller, { stuck }: ClusterRow, machine: ClusterMachineRow): void {
  const managed =
    machine.managed || stuck.some(({ name, ofPlatform }) => name === machine.name && ofPlatform === true);
  admitToMachine(caller, { resource: 'cluster-machine', verb: 'force-end' }, { ...machine, managed });
}

/** Forcing such a removal skips only its drain. The machine is still wiped, and destroyed by its provider. */
export const awaitsDrain = ({ stuck }: ClusterRow, { name }: ClusterMachineRow): boolean =>
  stuck.some((one) => one.name === name && isForcedBySkippingDrain(one));

export function refuseUnlessForceable(
  { stuck }: ClusterRow,
  { name }: ClusterMachineRow,
  destroy: boolean,
): void {
  const entries = stuck.filter((one) => one.forceable && one.name === name);
  if (entries.length === 0) {
    const message = `the removal of machine ${name} is not waiting for an offline provider, a decision or the Kubernetes API`;
    throw new DomainError('refused', 'NOT_FORCEABLE', message);
  }
  if (destroy && !entries.some(({ waitsFor }) => waitsFor === DELETION_DECISION)) {
    const message = `the provider of machine ${name} has not asked for an approval of its deletion`;
    throw new DomainError('refused', 'NOT_FORCEABLE', message, {
      help: 'Repeat the request without destroy.',
    });
  }
}

/** A cluster's requested replacements. */
export interface Replacements {
  readonly running: OperationRow | undefined;
  /** Whether a machine's replacement was requested, and its removal has not begun. */
  readonly isAnyAsked: boolean;
}

export function refuseUnlessReplaceable(
  cluster: ClusterRow,
  machine: ClusterMachineRow,
  replacements: Replacements,
): void {
  refuse(
    refuseWhileDeleting(cluster) ??
      refuseReplacement(machine) ??
      refuseSecondReplacement(cluster, machine, replacements),
  );
}

/** A replacement ends only when all machines are ready, so a machine that is not ready cannot wait for its end. */
export const refuseSecondReplacement = (
  { name }: ClusterRow,
  { ready }: ClusterMachineRow,
  { running, isAnyAsked }: Replacements,
): Refusal | undefined =>
  running !== undefined && (ready || isAnyAsked)
    ? { code: 'REPLACEMENT_PENDING', reason: `another machine of cluster ${name} is being replaced` }
    : undefined;

/** The checks of a requested repair or defragmentation that need no probe. The planner makes the others. */
export function refuseMaintenance(
  cluster: ClusterRow,
  running: OperationRow | undefined,
): Refusal | undefined {
  const { name } = cluster;
  if (running !== undefined) {
    const what = running.kind === 'repair' ? 'repair' : 'defragmentation';
    return { code: 'ACTION_PENDING', reason: `a ${what} of cluster ${name} has not finished` };
  }
  return refuseWhileDeleting(cluster) ?? refuseWhilePaused(cluster);
}
