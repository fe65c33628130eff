/** The conditions ConfigAccepted and ConfigUpToDate. Neither is part of Ready: a machine keeps serving with its last good config. */
import type { ConditionDraft } from '../../shared/condition';
import { counted } from '../../shared/counted';
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import {
  AWAITS_RETRY,
  awaitsRetry,
  configAwaitsWindow,
  currentRejection,
  describeRejection,
  finalRejection,
  finalReverts,
  haltedRollouts,
  isHeldByLock,
  isUndoing,
} from '../observe/changes/config-status';
import { waitsForReboot } from '../observe/changes/waits-for-reboot';
import { observeRollout } from '../observe/changes/observe-talos-versions';
import { awaitedWindow, describeWindow } from '../observe/changes/observe-window';
import type { ConditionReason } from '../../shared/condition-names';
import { budgetHoldOf } from '../observe/changes/platform-work';
import { heldReason, describeHold, isRebootDeferred } from '../observe/changes/upgrade-hold';
import { rolloutMachines } from '../observe/supply/member-machines';
import { isDeniedSecrets } from '../observe/changes/leaving-in-rotation';
import { hasConfig } from '../observe/health/machine-health';
import { requestedRebootHold } from '../observe/changes/requested-hold';
import { awaitsUpgrade } from '../observe/changes/awaits-upgrade';
import { holdsOtherChanges, isGivenUp } from '../observe/changes/given-up';
import { whyTalosWaits } from '../observe/changes/judge-talos';

/** Condition reasons that halt a config rollout until the template is fixed or the user retries. */
export const CONFIG_HALTS: readonly ConditionReason[] = ['ConfigRejected', 'ConfigRolledBack'];

type Cause = Pick<ConditionDraft, 'reason' | 'message'>;

export function configAccepted(snapshot: ClusterSnapshot): ConditionDraft {
  const type = 'ConfigAccepted';
  const cause = describeRejections(snapshot, rolloutMachines(snapshot));
  return cause === undefined
    ? { type, status: 'True', reason: 'NoneRefused', message: 'no machine has rejected its config' }
    : { type, status: 'False', ...cause };
}

export function configUpToDate(snapshot: ClusterSnapshot): ConditionDraft {
  const type = 'ConfigUpToDate';
  const reboots = rebooting(snapshot);
  // A deferred reboot must not hide a change that other machines are applying.
  const progress =
    reboots?.reason === 'DisruptionBudget'
      ? (undoing(snapshot) ?? applying(snapshot) ?? reboots)
      : (reboots ?? undoing(snapshot) ?? applying(snapshot));
  const cause =
    progress ?? deferred(snapshot) ?? halted(snapshot) ?? afterUpgrade(snapshot) ?? locked(snapshot);
  if (cause !== undefined) {
    return { type, status: 'False', ...cause };
  }
  return rolloutMachines(snapshot).some((m) => m.role === 'control-plane' && hasConfig(m))
    ? { type, status: 'True', reason: 'AllApplied', message: 'all machine configs are up to date' }
    : {
        type,
        status: 'True',
        reason: 'NoControlPlane',
        message: 'no control-plane machine has a config to update',
      };
}

/** Describes the config rejections of machines, and of sets that reverted to their last good patches. */
function describeRejections(snapshot: ClusterSnapshot, machines: readonly MachineView[]): Cause | undefined {
  const rejections = machines.flatMap((m) => {
    const rejection = finalRejection(snapshot, m);
    return rejection === undefined
      ? []
      : [{ ...rejection, message: `${m.hostname} ${describeRejection(rejection)}` }];
  });
  const all = [...rejections, ...finalReverts(snapshot)];
  const isRejected =
    rejections.some(({ rolledBack }) => rolledBack !== true) ||
    all.some(({ rejectedAtOnce }) => rejectedAtOnce);
  const reason = isRejected ? 'ConfigRejected' : 'ConfigRolledBack';
  return all.length === 0 ? undefined : { reason, message: all.map(({ message }) => message).join('; ') };
}

const mayProceed = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  !isHeldByLock(machine) &&
  !isDeniedSecrets(snapshot, machine) &&
  !haltedRollouts(snapshot).has(machine.setId) &&
  currentRejection(machine) === undefined;

const isOutdated = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  machine.installation === 'ConfigApplied' &&
  machine.configHash !== machine.desiredConfigHash &&
  mayProceed(snapshot, machine);

function rebooting(snapshot: ClusterSnapshot): Cause | undefined {
  const inFlight = observeRollout(snapshot).inFlight.filter((m) => m.upgrade?.kind === 'config');
  const isHalted = (m: MachineView): boolean => holdsOtherChanges(snapshot) && awaitsUpgrade(snapshot, m);
  const waiting = rolloutMachines(snapshot).filter(
    (m) => waitsForReboot(m) && mayProceed(snapshot, m) && !inFlight.includes(m) && !isHalted(m),
  );
  const count = inFlight.length + waiting.length;
  if (count === 0) {
    return undefined;
  }
  const isDeferred = waiting.every((m) => isRebootDeferred(snapshot, m));
  const hold =
    requestedRebootHold(snapshot) ?? (isDeferred ? budgetHoldOf(snapshot) : awaitedWindow(snapshot));
  if (hold !== undefined && inFlight.length === 0) {
    const message = `${counted(count, 'machine keeps', 'machines keep')} an older config: ${describeHold(hold)}`;
    return { reason: heldReason(hold), message };
  }
  return {
    reason: inFlight.length > 0 ? 'Rebooting' : 'WaitingForReboot',
    message: counted(
      count,
      'machine needs a reboot to apply its config',
      'machines need a rolling reboot to apply their config',
    ),
  };
}

/** Reports a rollback that is still running, or that cured nothing. Neither is a halt yet. */
function undoing(snapshot: ClusterSnapshot): Cause | undefined {
  const machine = rolloutMachines(snapshot).find((m) => isUndoing(snapshot, m) || awaitsRetry(snapshot, m));
  if (machine?.configRejection === undefined) {
    return undefined;
  }
  const { hostname, configRejection } = machine;
  const message = isUndoing(snapshot, machine)
    ? `rolling back the config of ${hostname}: ${configRejection.message}`
    : `${hostname}: ${AWAITS_RETRY}`;
  return { reason: 'Applying', message };
}

/** Reports machines whose config is outdated, except those that wait for a Talos upgrade. */
function applying(snapshot: ClusterSnapshot): Cause | undefined {
  const isDue = (m: MachineView): boolean =>
    isOutdated(snapshot, m) && !isRebootDeferred(snapshot, m) && !awaitsUpgrade(snapshot, m);
  const open = rolloutMachines(snapshot).filter((m) => m.configChange !== undefined || isDue(m));
  if (open.length === 0) {
    return undefined;
  }
  const machines = counted(open.length, 'machine');
  const window = awaitedWindow(snapshot);
  return window !== undefined && open.every((m) => configAwaitsWindow(snapshot, m))
    ? {
        reason: 'OutsideWindow',
        message: `the platform's config change on ${machines} is ${describeWindow(window)}`,
      }
    : { reason: 'Applying', message: `applying and verifying a changed config on ${machines}` };
}

/** Reports the changed configs that follow a Talos upgrade, with the reason for which that waits. */
function afterUpgrade(snapshot: ClusterSnapshot): Cause | undefined {
  const open = rolloutMachines(snapshot).filter((m) => isOutdated(snapshot, m) && awaitsUpgrade(snapshot, m));
  if (open.length === 0) {
    return undefined;
  }
  const message = `${counted(open.length, 'machine gets', 'machines get')} a changed config after the Talos upgrade`;
  const why = isGivenUp(snapshot) ? undefined : whyTalosWaits(snapshot);
  return why === undefined
    ? { reason: 'Applying', message }
    : { reason: why.reason, message: `${message}: ${why.message}` };
}

function deferred(snapshot: ClusterSnapshot): Cause | undefined {
  const machine = rolloutMachines(snapshot).find(({ newPatches }) => newPatches === 'deferred');
  return (
    machine && {
      reason: 'Applying',
      message: `${machine.hostname} gets the new patches once it has taken over`,
    }
  );
}

function halted(snapshot: ClusterSnapshot): Cause | undefined {
  const cause = describeRejections(snapshot, [...haltedRollouts(snapshot).values()]);
  return cause && { ...cause, message: `the config rollout halted: ${cause.message}` };
}

function locked(snapshot: ClusterSnapshot): Cause | undefined {
  const names = rolloutMachines(snapshot)
    .filter(isHeldByLock)
    .map((m) => m.hostname);
  return names.length === 0
    ? undefined
    : { reason: 'Locked', message: `${names.join(', ')} is locked and keeps an older config` };
}
