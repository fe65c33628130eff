/** The checks of a requested replacement that need no probe. The planner makes the others. */
import { refuseWhileDeleting } from '../clusters/refuse-maintenance';
import type { Refusal } from '../shared/refusal';

interface Cluster {
  readonly name: string;
  readonly deleteRequestedAt: Date | null;
}

interface Machine {
  readonly name: string;
  readonly state: string;
  readonly ready: boolean;
}

/** A cluster's requested replacements. */
export interface Replacements {
  readonly running: object | undefined;
  /** Whether a machine's replacement was requested, and its removal has not begun. */
  readonly isAnyAsked: boolean;
}

export const refuseUnlessReplaceable = (
  cluster: Cluster,
  machine: Machine,
  replacements: Replacements,
): Refusal | undefined =>
  refuseWhileDeleting(cluster) ??
  refuseReplacement(machine) ??
  refuseSecondReplacement(cluster, machine, replacements);

/** A replacement ends only when all machines are ready, so a machine that is not ready cannot wait for its end. */
export const refuseSecondReplacement = (
  { name }: Cluster,
  { ready }: Machine,
  { running, isAnyAsked }: Replacements,
): Refusal | undefined =>
  running !== undefined && (ready || isAnyAsked)
    ? { code: 'REPLACEMENT_PENDING', reason: `another machine of cluster ${name} is being replaced` }
    : undefined;

export function refuseReplacement({ name, state }: Machine): Refusal | undefined {
  return state === 'Deleting'
    ? { code: 'MACHINE_LEAVING', reason: `machine ${name} is already being removed` }
    : undefined;
}
