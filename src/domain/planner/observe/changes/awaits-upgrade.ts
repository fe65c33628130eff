/** Whether a machine's changed config goes before or after its Talos upgrade. */
import { isDepartureUnderWay } from '../../../machines/departure';
import { oncePer } from '../../../shared/once-per';
import { talosHas } from '../../../versions/talos-capabilities';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';
import { isMachineReady } from '../health/machine-health';
import { waitsForReboot } from './waits-for-reboot';
import { holdsOtherChanges, isGivenUp } from './given-up';
import { rollbackOfRelease } from './observe-rollback';
import { isBackButBlocked, isUpgrading, talosVersionState } from './observe-talos-versions';
import { areConfigsRequested } from './observe-window';
import { isDeferral, talosHoldOf } from './upgrade-hold';
import { findReleaseReplacement } from './release-replacement';

/**
 * Whether the machine gets no config before its Talos upgrade, because its patches may be for the new release, and the
 * upgrade restarts everything anyway. A leaving worker is not upgraded. A new extension may need the config before its
 * machine can finish the upgrade.
 */
export function awaitsUpgrade(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const state = talosVersionState(machine, snapshot.cluster.spec.talosVersion, machine.wantedSchematic);
  return (
    (isUpgrading(machine) && !isBackButBlocked(machine)) ||
    rollbackOfRelease(snapshot, machine) !== undefined ||
    awaitsOnlySuccessor(snapshot, machine) ||
    (state === 'behind' &&
      !isDepartureUnderWay(machine.departure) &&
      !takesEarlierConfig(machine) &&
      (!areConfigsFirst(snapshot) || (holdsOtherChanges(snapshot) && waitsForReboot(machine))) &&
      !needsConfigFirst(machine))
  );
}

/** A config for the release that has broken a member cannot be verified, and would only delay its successor. */
const awaitsOnlySuccessor = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  findReleaseReplacement(snapshot)?.old === machine &&
  machine.newPatches === undefined &&
  snapshot.cluster.caRotation === undefined;

/** A machine that joined with an earlier release takes configs, unless they have new patches that may be for the next. */
const takesEarlierConfig = (machine: MachineView): boolean =>
  machine.hasWorkingRelease === true && (machine.newPatches !== 'due' || !isMachineReady(machine));

/** Whether the machine's current config would not work on the new Talos. If the old one rejects the next, that must wait. */
const needsConfigFirst = ({ renamesNodeMask, facts, configRejection }: MachineView): boolean =>
  renamesNodeMask === true &&
  configRejection === undefined &&
  !talosHas('setsNodeMaskFlags', facts?.talosVersion ?? '');

/** A CA rotation follows a leak, so it waits for no upgrade. A requested config waits for none that is deferred. */
const areConfigsFirst = oncePer(
  (snapshot: ClusterSnapshot): boolean =>
    isGivenUp(snapshot) ||
    snapshot.cluster.caRotation !== undefined ||
    (areConfigsRequested(snapshot) && isDeferral(talosHoldOf(snapshot))),
);
