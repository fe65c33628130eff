/** The condition TalosUpToDate. It does not affect Ready: the control plane serves during a rolling upgrade. */
import type { ConditionDraft } from '../../../shared/condition';
import type { ConditionReason } from '../../../shared/condition-names';
import { counted } from '../../../shared/counted';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';
import {
  latestUpgradeOf,
  observeRollout,
  rollbackOfUpgrade,
  talosVersionState,
  isRollingBackTalos,
} from './observe-talos-versions';
import { runningReplacement } from './observe-upgrade-replacement';
import { haltedRelease, haltReasonOf } from './standing-failures';
import { describeHold, heldReason, talosHoldOf } from './upgrade-hold';
import { activeMachines } from '../supply/member-machines';
import { isAttemptOver } from './given-up';

type Cause = Pick<ConditionDraft, 'reason' | 'message'>;

const draft = (status: 'True' | 'False', reason: ConditionReason, message: string): ConditionDraft => ({
  type: 'TalosUpToDate',
  status,
  reason,
  message,
});

const namesOf = (machines: readonly MachineView[]): string => machines.map((m) => m.hostname).join(', ');

/** Why the Talos upgrade does not go on, for the changes that wait for it. Undefined if it does. */
export function whyTalosWaits(snapshot: ClusterSnapshot): Cause | undefined {
  const { status, reason, message } = judgeTalos(snapshot);
  return status === 'True' || ['Upgrading', 'Locked', 'VersionAhead'].includes(reason)
    ? undefined
    : { reason, message };
}

export function judgeTalos(snapshot: ClusterSnapshot): ConditionDraft {
  const { target, ahead, behind, lacking, isWithdrawn, inFlight: disrupted } = observeRollout(snapshot);
  const halt = describeHalt(snapshot);
  if (halt !== undefined) {
    // No retry can end the halt of a withdrawn release.
    return isWithdrawn
      ? draft('False', 'Withdrawn', `${halt.message}; Talos ${target} has been withdrawn`)
      : draft('False', halt.reason, `${halt.message}; the upgrade to ${target} has halted`);
  }
  const inFlight = disrupted.filter((m) => m.upgrade?.kind === 'upgrade' || isRollingBackTalos(m));
  // An attempt that is over must not look finished while a machine reboots for another reason.
  const left = isAttemptOver(snapshot) ? lacking.filter((m) => !inFlight.includes(m)) : behind;
  if (inFlight.length + left.length > 0) {
    return describeProgress(snapshot, inFlight, left);
  }
  return ahead.length === 0
    ? draft('True', 'AllAtVersion', `every reachable machine runs Talos ${target}`)
    : draft(
        'False',
        'VersionAhead',
        `${namesOf(ahead)} runs a newer Talos than ${target} and will not be downgraded`,
      );
}

export function describeHalt(snapshot: ClusterSnapshot): Cause | undefined {
  const halt = findHalt(snapshot);
  const { component } = haltedRelease(snapshot.cluster) ?? {};
  return halt === undefined || component === undefined
    ? halt
    : { ...halt, message: `${halt.message} (${component} had failed)` };
}

function findHalt(snapshot: ClusterSnapshot): Cause | undefined {
  const { failed } = observeRollout(snapshot);
  const [first] = failed;
  const upgrade = first && latestUpgradeOf(first);
  if (first === undefined || upgrade?.failure === undefined) {
    const halt = haltedRelease(snapshot.cluster);
    return halt && { reason: haltReasonOf(halt), message: halt.message };
  }
  const reason = upgrade.failure;
  const rollback = rollbackOfUpgrade(first);
  if (rollback?.outcome === 'returned') {
    const message = `${namesOf(failed)} did not work with Talos ${rollback.version}, and has returned to ${rollback.to}`;
    return { reason, message };
  }
  const what = reason === 'RolledBack' ? 'booted its previous image' : 'did not come back in working order';
  return { reason, message: `${namesOf(failed)} ${what}` };
}

function describeProgress(
  snapshot: ClusterSnapshot,
  inFlight: readonly MachineView[],
  behind: readonly MachineView[],
): ConditionDraft {
  const { target } = observeRollout(snapshot);
  const left = inFlight.length + behind.length;
  const isOnlyImage = behind.every((m) => talosVersionState(m, target) === 'current');
  const what = isOnlyImage && behind.length > 0 ? `the new image of Talos ${target}` : `Talos ${target}`;
  const message = `${left} of ${counted(activeMachines(snapshot).length, 'machine')} not yet on ${what}`;
  const isLocked = inFlight.length === 0 && behind.every((m) => m.locked);
  const hold = runningReplacement(snapshot) === undefined ? talosHoldOf(snapshot) : undefined;
  return hold !== undefined && inFlight.length === 0 && !isLocked
    ? draft('False', heldReason(hold), `${message}: ${describeHold(hold)}`)
    : draft('False', isLocked ? 'Locked' : 'Upgrading', message);
}
