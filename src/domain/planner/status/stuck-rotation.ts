/** Finds the workers that hold up a CA rotation until they are gone. */
import { isDepartureUnderWay } from '../../machines/departure';
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { describeRejection, finalRejection, isHeldByLock } from '../observe/changes/config-status';
import { waitsForReboot } from '../observe/changes/waits-for-reboot';
import { mayLackPatches } from '../observe/changes/leaving-configs';
import { mustLeaveFirst } from '../observe/changes/leaving-in-rotation';
import { behind } from '../observe/changes/observe-rotation';
import { departurePhase } from '../observe/supply/observe-turnover';
import type { Wait } from '../model/wait';

export function heldRotation(snapshot: ClusterSnapshot): Wait[] {
  const { caRotation, deleteRequestedAt } = snapshot.cluster;
  if (caRotation === undefined || deleteRequestedAt !== undefined) {
    return [];
  }
  return behind(snapshot).flatMap((machine) => {
    const { hostname: on, departure, drainSkipAsked } = machine;
    const isForceable =
      departurePhase(snapshot, machine) !== 'None' &&
      departure.state !== 'Wiping' &&
      drainSkipAsked === undefined;
    const why = isForceable ? whyLeftOut(snapshot, machine) : undefined;
    return why === undefined ? [] : { on, cause: 'WorkerRemoval', since: caRotation.at, machine, why };
  });
}

function whyLeftOut(snapshot: ClusterSnapshot, machine: MachineView): string | undefined {
  if (mustLeaveFirst(snapshot, machine)) {
    return 'a leaving worker must not get the new discovery identity';
  }
  if (!isDepartureUnderWay(machine.departure)) {
    return undefined;
  }
  if (isHeldByLock(machine)) {
    return 'it is locked against config changes';
  }
  if (mayLackPatches(snapshot, machine) && machine.configHash !== machine.desiredConfigHash) {
    return 'an earlier release of Quorate deleted its own patches, so it gets no config';
  }
  if (waitsForReboot(machine) && snapshot.cluster.caRotation?.rebootsLeavingWorkers !== true) {
    return 'its config needs a reboot, which this rotation did not announce';
  }
  const rejection = finalRejection(snapshot, machine);
  return rejection && `it ${describeRejection(rejection)}`;
}
