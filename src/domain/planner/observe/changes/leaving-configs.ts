/** Finds the leaving workers that may get a config now. They follow the workers that stay, which never wait for them. */
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';
import { isMachineReady } from '../health/machine-health';
import { leavingMembers, rolloutMachines } from '../supply/member-machines';
import { mayServeData } from '../supply/observe-data-disks';
import { haltedRollouts } from './config-status';
import { isDeniedSecrets } from './leaving-in-rotation';

export const leavingToConfigure = (snapshot: ClusterSnapshot): readonly MachineView[] =>
  leavingMembers(snapshot).filter(
    (machine) =>
      !isWipeDue(snapshot, machine) &&
      !isDeniedSecrets(snapshot, machine) &&
      !mayLackPatches(snapshot, machine) &&
      isPoolConfigured(snapshot, machine),
  );

/** Whether release 0.6.0 dropped the leaving worker from a list. A config without its own patches could cut it off. */
export const mayLackPatches = ({ sets }: ClusterSnapshot, { setId }: MachineView): boolean =>
  sets.some(
    ({ id, sourceKind, unselectedIds, turnover }) =>
      id === setId &&
      sourceKind === 'machines' &&
      unselectedIds === undefined &&
      turnover?.keepsPatches !== true,
  );

function isWipeDue(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const { departure, drain, drainSkipAsked } = machine;
  return (
    drainSkipAsked !== undefined ||
    (departure.state === 'Draining' && drain?.endedAt !== undefined) ||
    (departure.state !== 'Stranded' && !mayServeData(snapshot, machine))
  );
}

/** A failure on a leaving worker halts nothing, so the workers that stay must prove a config first. */
const isPoolConfigured = (snapshot: ClusterSnapshot, { setId }: MachineView): boolean =>
  !haltedRollouts(snapshot).has(setId) &&
  rolloutMachines(snapshot)
    .filter((other) => other.setId === setId && !other.locked && isMachineReady(other))
    .every((other) => other.configHash === other.desiredConfigHash && other.configChange === undefined);
