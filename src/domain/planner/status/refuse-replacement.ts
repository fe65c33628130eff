/** The checks of a requested replacement that need no probe. The planner makes the others. */
import { refuseWhileDeleting } from '../../clusters/refuse-maintenance';
import type { MachineMark } from '../../machines/machine-marks';
import type { Refusal } from '../../shared/refusal';
import type { StuckObject } from '../model/cluster-plan';
import { STRANDED_DATA } from './stuck-drains';

interface Cluster {
  readonly name: string;
  readonly deleteRequestedAt: Date | null;
  readonly stuck: readonly Pick<StuckObject, 'name' | 'waitsFor'>[];
}

interface Machine {
  readonly id: string;
  readonly name: string;
  readonly role: string;
  readonly state: string;
  readonly ready: boolean;
}

interface Operation {
  readonly id: string;
  readonly machineId?: string | null;
}

/** A cluster's unfinished replacements, and the machines that still have such a request. */
export interface Replacements {
  readonly running: readonly Operation[];
  readonly asked: readonly Machine[];
  /** The IDs of their control-plane machines that have no request any more, because their removal has begun. */
  readonly replacedMembers: readonly string[];
}

/**
 * Finds the replacements that cannot run beside the machine's. A worker may wait for its tenant without a limit, so it
 * holds up no control-plane machine, and no other worker once it is stranded. Its operation outlasts its request,
 * and holds up no control-plane machine then either.
 */
export function findCompeting(
  { stuck }: Cluster,
  { role }: Machine,
  { running, asked, replacedMembers }: Replacements,
): Pick<Replacements, 'running' | 'asked'> {
  const isStranded = ({ name }: Machine): boolean =>
    stuck.some((one) => one.name === name && one.waitsFor === STRANDED_DATA);
  const competes = (other: Machine): boolean =>
    other.role !== 'worker' || (role === 'worker' && !isStranded(other));
  return {
    running: running.filter(({ machineId }) => {
      const own = asked.find(({ id }) => id === machineId);
      return own === undefined
        ? role === 'worker' || replacedMembers.some((id) => id === machineId)
        : competes(own);
    }),
    asked: asked.filter(competes),
  };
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
export function refuseSecondReplacement(
  cluster: Cluster,
  machine: Machine,
  replacements: Replacements,
): Refusal | undefined {
  const { running, asked } = findCompeting(cluster, machine, replacements);
  return running.length > 0 && (machine.ready || asked.some(({ state }) => state !== 'Deleting'))
    ? { code: 'REPLACEMENT_PENDING', reason: `another machine of cluster ${cluster.name} is being replaced` }
    : undefined;
}

export function refuseReplacement({ name, state }: Machine): Refusal | undefined {
  return state === 'Deleting'
    ? { code: 'MACHINE_LEAVING', reason: `machine ${name} is already being removed` }
    : undefined;
}

/** The planner refuses these too, but only after the request has been accepted. */
export function refuseMarked(name: string, marks: readonly Pick<MachineMark, 'kind'>[]): Refusal | undefined {
  const code = 'REPLACEMENT_REFUSED';
  if (marks.some(({ kind }) => kind === 'keep')) {
    return { code, reason: `machine ${name} is protected from replacement; unprotect it first` };
  }
  return marks.some(({ kind }) => kind === 'lock')
    ? { code, reason: `machine ${name} is locked; unlock it first` }
    : undefined;
}
