/** The condition ControlPlaneRenewed, which has the date of the next renewal. It is absent while no boot time is known. */
import { STALE_STATUSES } from '../../machines/stale-statuses';
import type { ConditionDraft } from '../../shared/condition';
import { formatTime } from '../../shared/format-time';
import { controlPlaneSet, type ClusterSnapshot } from '../model/cluster-snapshot';
import type { RenewalHold } from '../model/wait';
import {
  failedRenewal,
  machinesToRenew,
  mayNotBoot,
  renewalHoldOf,
} from '../observe/changes/observe-renewal';
import { runningReplacement } from '../observe/changes/observe-upgrade-replacement';
import { closedWindow, describeWindow } from '../observe/changes/observe-window';
import { budgetHoldOf } from '../observe/changes/platform-work';
import { listRenewals, nextRestart, plannedStart, type Renewal } from '../observe/changes/renewal-dates';

const type = 'ControlPlaneRenewed';

export const RENEWAL_HOLDS: Readonly<Record<RenewalHold, string>> = {
  platform: 'platform operators hold all changes',
  pause: 'the cluster is paused',
  rollout: 'the rollout is paused',
  lock: 'the machine is locked',
  window: 'the maintenance window does not open in time',
};

export function renewalConditions(snapshot: ClusterSnapshot): ConditionDraft[] {
  const renewals = listRenewals(snapshot);
  const announced = renewals.filter(({ announcedAt }) => announcedAt !== undefined);
  // A member that is passed over stays due for ever, and would keep the others from being announced.
  const next =
    announced.find(({ machine }) => !machine.locked && !mayNotBoot(machine)) ?? announced[0] ?? renewals[0];
  return next === undefined ? [] : [judgeRenewal(snapshot, next)];
}

/** What happens to a machine that is not renewed. */
export const describeExpiry = ({ now }: ClusterSnapshot, { machine, bootedAt }: Renewal): string =>
  machine.history.hasStaleStatuses
    ? `until then no change of the control plane can be verified: ${STALE_STATUSES}`
    : `otherwise Talos restarts its Kubernetes components at ${formatTime(nextRestart(bootedAt, now))}`;

function judgeRenewal(snapshot: ClusterSnapshot, renewal: Renewal): ConditionDraft {
  const { machine, announcedAt, dueAt } = renewal;
  if (announcedAt === undefined) {
    const message = `the next renewal of the control plane is due on ${formatTime(dueAt).slice(0, 10)}`;
    return { type, status: 'True', reason: 'RenewalNotDue', message };
  }
  const start = plannedStart(snapshot, renewal);
  const expiry = describeExpiry(snapshot, renewal);
  const isUnderWay =
    machinesToRenew(snapshot).length > 0 || runningReplacement(snapshot)?.isRenewal !== undefined;
  const isBlocked = budgetHoldOf(snapshot, 'renewal') !== undefined;
  if (snapshot.now < start && !isUnderWay && !isBlocked) {
    const how =
      controlPlaneSet(snapshot)?.replicas === 1
        ? "replace or reboot the control plane's machine"
        : "reboot the control plane's machines, one at a time,";
    const when = machine.history.hasStaleStatuses ? ', or sooner if a change needs it' : ' at the earliest';
    const message = `the platform will ${how} at ${formatTime(start)}${when}, to renew certificates; ${expiry}`;
    return {
      type,
      status: machine.history.hasStaleStatuses ? 'False' : 'True',
      reason: 'RenewalPlanned',
      message,
    };
  }
  const delay = isBlocked ? 'a PodDisruptionBudget blocks its drain' : describeDelay(snapshot, renewal);
  const state = isUnderWay || delay === undefined ? 'is due' : `is deferred (${delay})`;
  const message = `the renewal of ${machine.hostname} ${state}; ${expiry}`;
  return { type, status: 'False', reason: isBlocked ? 'RenewalBlocked' : 'RenewalDue', message };
}

function describeDelay(snapshot: ClusterSnapshot, { machine }: Renewal): string | undefined {
  const hold = renewalHoldOf(snapshot, machine);
  const window = closedWindow(snapshot);
  return (
    (hold && RENEWAL_HOLDS[hold]) ??
    failedRenewal(snapshot, machine)?.message ??
    (window && describeWindow(window))
  );
}
