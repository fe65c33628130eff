/** A wipe keeps Talos on the disk and reboots, so a restore must not reuse a machine whose image does not work. */
import { hasOutage } from '../../../machines/machine-outages';
import { controlPlaneSet, type ClusterSnapshot, type MachineView } from '../../model/cluster-snapshot';
import { isAttemptOver } from '../changes/given-up';
import { pendingRun } from '../changes/observe-installed-image';
import { rollbackOfImage, rollbackOfRelease, type WayBack } from '../changes/observe-rollback';
import { hasBrokenRelease, isReplaceable, lacksWorkingRelease } from '../changes/release-replacement';
import { stayingControlPlane } from './control-plane-removals';
import { unwipedMachines } from './observe-restore';
import { isEtcdGivenUp } from './waiting-restore';

/** Whether its release is broken, or its next reboot may start an image that has been given up. */
export function isUnfitForRestore(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const run = machine.facts?.contact === 'configured' ? pendingRun(machine) : undefined;
  const isUnwanted =
    run !== undefined && (isAttemptOver(snapshot) || run.version !== snapshot.cluster.spec.talosVersion);
  return isUnwanted || hasBrokenRelease(snapshot, machine);
}

const hasBetterSuccessor = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  isReplaceable(machine) && !lacksWorkingRelease(snapshot, machine);

/** Lists the machines that a restore removes instead of reusing them, once it has begun. */
export function discardedByRestore(snapshot: ClusterSnapshot): readonly MachineView[] {
  const isDiscarded = (machine: MachineView): boolean =>
    snapshot.cluster.restore?.leavesRelease === true ||
    (isUnfitForRestore(snapshot, machine) && hasBetterSuccessor(snapshot, machine));
  return unwipedMachines(snapshot).filter(
    (machine) => stayingControlPlane(snapshot).includes(machine) && isDiscarded(machine),
  );
}

/**
 * Finds the unfit machine that keeps a restore from beginning: it cannot be replaced, or it has a working etcd and no
 * other machine exists. A restore whose etcd is given up has no alternative, so nothing keeps it.
 */
export function findUnfitObstacle(snapshot: ClusterSnapshot): MachineView | undefined {
  const { restore } = snapshot.cluster;
  if (restore === undefined || restore.begunAt !== undefined || isEtcdGivenUp(restore)) {
    return undefined;
  }
  const listed = controlPlaneSet(snapshot)?.wantedMachineIds ?? [];
  const members = stayingControlPlane(snapshot).filter(
    (m) => m.requestId !== undefined || listed.includes(m.id),
  );
  const unfit = members.filter((machine) => isUnfitForRestore(snapshot, machine));
  const hasOther = members.some((machine) => !unfit.includes(machine) && answers(machine));
  return unfit.find(
    (machine) => !hasBetterSuccessor(snapshot, machine) || (!hasOther && !hasOutage(machine, 'etcd')),
  );
}

export const answers = ({ gone, facts }: MachineView): boolean =>
  !gone && (facts?.contact === 'configured' || facts?.contact === 'maintenance');

/** The rollback that makes a machine fit for a restore. */
export const wayBackOf = (snapshot: ClusterSnapshot, machine: MachineView): WayBack | undefined =>
  machine.locked ? undefined : (rollbackOfImage(snapshot, machine) ?? rollbackOfRelease(snapshot, machine));
