/** Which control-plane machines are to be renewed now, and what defers that. */
import { nextAttempt } from '../../../clusters/maintenance-window';
import { oncePer } from '../../../shared/once-per';
import { HOUR_MS } from '../../../shared/units';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';
import type { Failure } from '../../model/failed-changes';
import type { RenewalHold } from '../../model/wait';
import { isMoving } from '../supply/observe-move';
import { haltedRollouts, needsLiveConfig } from './config-status';
import { pendingRun } from './observe-installed-image';
import { observeKubernetes } from './observe-kubernetes';
import { observeRollout } from './observe-talos-versions';
import { awaitedWindow, closedWindow } from './observe-window';
import { budgetHoldOf } from './platform-work';
import { listRenewals, type Renewal } from './renewal-dates';
import { upgradeHoldOf } from './requested-hold';
import { kubernetesHoldOf, talosHoldOf } from './upgrade-hold';

/** For how long a start of the maintenance stands in for the window. */
const START_COUNTS_MS = 4 * HOUR_MS;

/** The members that are renewed before the control plane takes a change. A lock keeps both from its machine. */
export const staleMembers = (snapshot: ClusterSnapshot): readonly MachineView[] =>
  listRenewals(snapshot)
    .map(({ machine }) => machine)
    .filter(({ history, locked }) => history.hasStaleStatuses === true && !locked);

/** The machines whose renewal may begin now. */
export const machinesToRenew = oncePer((snapshot: ClusterSnapshot): readonly MachineView[] =>
  listRenewals(snapshot)
    .filter((renewal) => isWanted(snapshot, renewal))
    .map(({ machine }) => machine)
    .filter((machine) => renewalHoldOf(snapshot, machine) === undefined)
    .filter((machine) => !awaitsOtherWork(snapshot, machine) && !awaitsNextAttempt(snapshot, machine)),
);

/** Whether a reboot might not start the image that the machine runs. */
export const mayNotBoot = (machine: MachineView): boolean =>
  machine.facts?.lacksBootLoader === true || pendingRun(machine) !== undefined;

/** The hold that a person must end. An abort concerns only its upgrade, and may stand for ever, so it is none. */
export function renewalHoldOf(snapshot: ClusterSnapshot, { locked }: MachineView): RenewalHold | undefined {
  const { freeze, recovery, pause } = snapshot.cluster;
  if ((freeze ?? recovery) !== undefined) {
    return 'platform';
  }
  if (pause !== undefined) {
    return 'pause';
  }
  if (upgradeHoldOf(snapshot)?.kind === 'paused') {
    return 'rollout';
  }
  return locked ? 'lock' : undefined;
}

/** The failure of the latest machine that was to replace this one, in this boot. */
export function failedRenewal({ cluster }: ClusterSnapshot, { history }: MachineView): Failure | undefined {
  const failure = cluster.failedChanges?.renewal;
  const { oldSince } = history;
  return failure !== undefined && oldSince !== undefined && failure.at >= oldSince ? failure : undefined;
}

function isWanted(snapshot: ClusterSnapshot, { machine, announcedAt, dueAt }: Renewal): boolean {
  if (announcedAt === undefined) {
    return false;
  }
  const { now, cluster } = snapshot;
  const recently = new Date(Math.max(announcedAt.getTime(), now.getTime() - START_COUNTS_MS));
  const isOpen = closedWindow(snapshot) === undefined;
  const isDue = (now >= dueAt && isOpen) || isStartedSince(snapshot, recently);
  const isRotating = cluster.caRotation?.turnsLeft !== undefined;
  const mayPrecedeChange =
    machine.history.hasStaleStatuses === true && (isOpen || isAskedSince(snapshot, announcedAt));
  return (isDue && !isRotating) || (mayPrecedeChange && isChangeDue(snapshot));
}

/** A request from before the announcement may have been open for months, and its author knew of no reboot. */
const isAskedSince = ({ cluster }: ClusterSnapshot, since: Date): boolean =>
  [cluster.maintenance?.requestedAt, cluster.caRotation?.at].some((at) => at !== undefined && at >= since);

function isStartedSince({ cluster }: ClusterSnapshot, since: Date): boolean {
  const startedAt = cluster.maintenance?.startedAt;
  return startedAt !== undefined && startedAt >= since;
}

/** Whether a config or a Kubernetes version would now go out to the control plane, if its pod statuses could verify it. */
function isChangeDue(snapshot: ClusterSnapshot): boolean {
  const isNextForConfig = ({ machine }: Renewal): boolean =>
    needsLiveConfig(snapshot, machine) &&
    (haltedRollouts(snapshot).get(machine.setId) ?? machine) === machine;
  // An unhealthy machine got its config without waiting, and that is yet to be verified.
  const isUnverified = ({ machine }: Renewal): boolean => machine.configChange !== undefined;
  const hasConfig = listRenewals(snapshot).some((one) => isNextForConfig(one) || isUnverified(one));
  if (hasConfig && awaitedWindow(snapshot) === undefined) {
    return true;
  }
  const { open, failed } = observeKubernetes(snapshot);
  return (
    failed.length === 0 &&
    kubernetesHoldOf(snapshot) === undefined &&
    open.some(({ machine }) => machine.role === 'control-plane' && !machine.locked)
  );
}

/** A restore, a move and a Talos upgrade renew the machine too. */
function awaitsOtherWork(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const { behind, isHalted } = observeRollout(snapshot);
  return (
    snapshot.cluster.restore !== undefined ||
    isMoving(snapshot) ||
    (behind.includes(machine) && !isHalted && talosHoldOf(snapshot) === undefined)
  );
}

/** A cluster records one blocked drain, so a machine with a Node also waits while that of other work is deferred. */
function awaitsNextAttempt(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const isBlocked = (budgetHoldOf(snapshot, 'renewal') ?? budgetHoldOf(snapshot)) !== undefined;
  const failedAt = failedRenewal(snapshot, machine)?.at;
  return (
    (isBlocked && machine.facts?.nodeReady !== undefined) ||
    (failedAt !== undefined &&
      snapshot.now < nextAttempt(snapshot.cluster.spec.maintenanceWindow, failedAt) &&
      !isStartedSince(snapshot, failedAt))
  );
}
