/** Finds a cluster's unhealthy machines, the cause, and whether each has been unhealthy for longer than allowed. */
import { DEFAULT_MAX_UNHEALTHY } from '../../../clusters/cluster-spec';
import { evaluateMachineHealth, hasMachineFault } from '../../../machines/evaluate-machine-health';
import { hasOutage, hasOutageFor } from '../../../machines/machine-outages';
import { STARTUP_LIMIT_MS } from '../../../machines/startup-progress';
import {
  unnamedWorkers,
  type ClusterSnapshot,
  type MachineSetView,
  type MachineView,
} from '../../model/cluster-snapshot';
import { awaitingWipe, isVoter, stayingControlPlane } from '../etcd/control-plane-removals';
import { observeMembership } from '../etcd/observe-membership';
import { isChangeInFlight } from '../changes/observe-config-change';
import { isUnhealthyFromKubernetes } from '../changes/observe-kubernetes';
import { isBrokenByRelease, isUpgrading } from '../changes/observe-talos-versions';
import { currentRejection } from '../changes/config-status';
import type { ConditionReason } from '../../../shared/condition-names';
import { describeInstallTrouble } from './describe-installation';
import { awaitsInstallRetry } from './observe-installation';
import { dependsOnDiscovery } from './observe-discovery';
import { isBeyondRepair, OUT_OF_MEMORY, OVERLOADED } from './observe-overload';
import { awaitsSuccessor } from '../supply/observe-turnover';
import { isOutOfSpace } from '../etcd/observe-etcd-space';
import { waitsForExtension, waitsForUserDisk } from '../../../machines/boot-waits';
import { adviseOnCni, withWaits } from './describe-waits';
import { lacksOnlyExtension } from './machine-health';
import { hasTimedOut } from './has-timed-out';
import { removalRecordedAt } from '../supply/read-departure';
import { isReleaseProven } from '../changes/observe-release';
import { rollbackOfRelease } from '../changes/observe-rollback';
import { keepsMemberVolumes } from '../supply/repaired-volumes';

/** How long a machine that was once healthy may stay unhealthy before it is repaired or replaced. */
export const UNHEALTHY_LIMIT_MS = 5 * 60_000;

/** The machine's boot waits for an extension service or a disk that its template asks for. */
export const BOOT_BLOCKED = 'BootBlocked';

/** How many times a new machine that fails early is itself replaced, in a repair, a resize or a move. */
export const MAX_RETRIES = 3;
/** Delay between consecutive repairs of a machine. It doubles each time. */
export const RETRY_PERIOD_MS = 10 * 60_000;

/** A person has asked to replace a machine that has no problem. */
export const ASKED_FOR = 'AskedFor';

export function unhealthyLimitOf({ sets }: ClusterSnapshot, { setId }: MachineView): number {
  const seconds = sets.find(({ id }) => id === setId)?.repair?.afterSeconds;
  return seconds === undefined ? UNHEALTHY_LIMIT_MS : seconds * 1000;
}

/** How many of a pool's workers may be unhealthy before its repairs stop. */
export function maxUnhealthyWorkers({ repair, replicas }: MachineSetView): number {
  const limit = repair?.maxUnhealthy ?? DEFAULT_MAX_UNHEALTHY;
  return Math.max(1, typeof limit === 'number' ? limit : Math.floor((replicas * parseInt(limit, 10)) / 100));
}

export const startupLimitOf = ({ startupLimitMs = STARTUP_LIMIT_MS }: ClusterSnapshot): number =>
  startupLimitMs;

/** Whether a machine that began to start at `since` has gone without progress for longer than allowed. */
export const isStartupOverdue = (snapshot: ClusterSnapshot, { history }: MachineView, since: Date): boolean =>
  hasTimedOut(
    snapshot,
    new Date(Math.max(since.getTime(), history.progressAt?.getTime() ?? 0)),
    startupLimitOf(snapshot),
    ['heldUpAt'],
  );

export interface HealthProblem {
  readonly machine: MachineView;
  readonly since: Date;
  readonly overdue: boolean;
  /** Only checks fail that the cluster's users can make fail, also with their image or config. They justify no more than a kubelet restart. */
  readonly isTenantControlled: boolean;
  readonly reason: ConditionReason;
  readonly message: string;
}

/** A set's unhealthy machines, and those to replace at once for a user. Excludes machines being removed or upgraded. */
export function healthProblems(snapshot: ClusterSnapshot, set: MachineSetView): readonly HealthProblem[] {
  const unnamed = new Set(unnamedWorkers(snapshot, set));
  return snapshot.machines
    .filter(
      (m) =>
        m.setId === set.id &&
        !unnamed.has(m) &&
        removalRecordedAt(snapshot, m) === undefined &&
        !isUpgrading(m),
    )
    .flatMap((machine) => {
      const problem = blameOverload(snapshot, blameRelease(snapshot, healthProblem(snapshot, machine)));
      return (awaitsSuccessor(snapshot, machine) ? problem : askedFor(machine, problem)) ?? [];
    });
}

/**
 * Whether the machine is persistently unhealthy but reachable. An upgrade or config change may fix it, so those must
 * not wait for it to be healthy.
 */
export const isRemediable = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  lacksOnlyExtension(machine) ||
  isUnhealthyFromKubernetes(machine) ||
  (machine.facts?.contact === 'configured' && healthProblem(snapshot, machine)?.overdue === true);

/**
 * Whether a machine that waits to be wiped should be restarted by its provider. One that left etcd by itself is not:
 * it would join again, and may still be unreachable. Nor is one while a new voter is expected, which ends the wait.
 */
export function needsRestartForWipe(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const { power, removal, remediationPaused, locked } = machine;
  const membership = observeMembership(snapshot);
  return (
    awaitingWipe(snapshot).some((one) => one.machine === machine) &&
    !keepsMemberVolumes(machine) &&
    power !== undefined &&
    removal?.leaveAskedAt === undefined &&
    remediationPaused !== true &&
    !locked &&
    hasOutageFor(machine, 'silence', UNHEALTHY_LIMIT_MS, snapshot.now) &&
    stayingControlPlane(snapshot).every(({ id }) => isVoter(membership, id))
  );
}

/** The cluster's users create the load, and no repair would remove it. */
const blameOverload = (
  snapshot: ClusterSnapshot,
  problem: HealthProblem | undefined,
): HealthProblem | undefined =>
  problem !== undefined && isBeyondRepair(snapshot, problem.machine)
    ? { ...problem, isTenantControlled: true, reason: OVERLOADED, message: OUT_OF_MEMORY }
    : problem;

/** A member that cannot be rolled back from a release which works on others is at fault itself, whichever component fails. */
const blameRelease = (
  snapshot: ClusterSnapshot,
  problem: HealthProblem | undefined,
): HealthProblem | undefined =>
  problem !== undefined &&
  snapshot.cluster.takesBackSince !== undefined &&
  isBrokenByRelease(problem.machine) &&
  rollbackOfRelease(snapshot, problem.machine) === undefined &&
  isReleaseProven(snapshot)
    ? { ...problem, isTenantControlled: false }
    : problem;

/** A replacement that a user requested skips the health timeouts, and applies to healthy machines too. */
function askedFor(machine: MachineView, problem: HealthProblem | undefined): HealthProblem | undefined {
  const asked = machine.replacementAsked;
  if (asked === undefined) {
    return problem;
  }
  const message = `replacement requested: ${asked.reason}`;
  const terms = { overdue: true, isTenantControlled: false };
  return { machine, since: asked.at, reason: ASKED_FOR, message, ...problem, ...terms };
}

function healthProblem(snapshot: ClusterSnapshot, machine: MachineView): HealthProblem | undefined {
  const { now, cluster } = snapshot;
  const { history, facts, firstSeenAt, configAppliedAt, role } = machine;
  const since = history.unhealthySince ?? configAppliedAt ?? firstSeenAt;
  if (machine.gone) {
    const message = 'the provider no longer has the machine';
    return { machine, since, overdue: true, isTenantControlled: false, reason: 'MachineGone', message };
  }
  if (
    facts === undefined ||
    isWaiting(snapshot, machine) ||
    // A full etcd does not make its machine unhealthy: neither a reboot nor a new machine would free space.
    (facts.etcd?.leaderId !== undefined && isOutOfSpace(snapshot)) ||
    isUnhealthyFromKubernetes(machine) ||
    isChangeInFlight(snapshot, machine)
  ) {
    return undefined;
  }
  const { status, reason, message } = evaluateMachineHealth(facts, role);
  if (status !== 'False') {
    return undefined;
  }
  // A restore wipes the machine, so its earlier health history does not count.
  const { begunAt = now } = cluster.restore ?? {};
  const wasUnreachable =
    facts.contact === 'unreachable' &&
    machine.resetSentAt === undefined &&
    (configAppliedAt ?? now) < begunAt;
  const restartedAt = role === 'control-plane' && !wasUnreachable ? cluster.restore?.begunAt : undefined;
  const isNew = history.healthyAt === undefined || restartedAt !== undefined;
  const from = history.healthyAt === undefined ? (configAppliedAt ?? firstSeenAt) : since;
  // Workers cannot be healthy without a control plane, so their health timeout counts from when it became available.
  const served = role === 'worker' ? cluster.availableSince : restartedAt;
  // A machine gets its full time once it can find the other members.
  const undiscovered = dependsOnDiscovery(snapshot, machine) ? history.discoveryOutageAt : undefined;
  const began = new Date(
    Math.max(...[from, served, history.linkOutageAt, undiscovered].map((at) => at?.getTime() ?? 0)),
  );
  const limitMs = unhealthyLimitOf(snapshot, machine);
  const isLate = isNew
    ? isStartupOverdue(snapshot, machine, began)
    : now.getTime() - began.getTime() >= limitMs;
  const isBlocked = isBootBlocked(machine);
  const isTenantControlled = isBlocked || !hasMachineFault(facts, role);
  // Time in which only tenant-controlled checks failed does not count against the machine itself.
  const overdue = isLate && (isTenantControlled || hasOutageFor(machine, 'machine', limitMs, now));
  const cause = describeInstallTrouble(snapshot, machine);

  const cni = waitsForExtension(facts) ? adviseOnCni(snapshot, machine) : '';
  return {
    machine,
    since: began,
    overdue,
    isTenantControlled,
    reason: isBlocked ? BOOT_BLOCKED : reason,
    message: cause ?? withWaits(message, snapshot, machine) + cni,
  };
}

/** Whether a successor would wait for the same thing. A disk that once worked has broken, and a successor would have another. */
function isBootBlocked({ facts, role, history }: MachineView): boolean {
  return (
    facts !== undefined &&
    ((waitsForExtension(facts) && !hasMachineFault(facts, role)) ||
      (waitsForUserDisk(facts) && history.healthyAt === undefined))
  );
}

/**
 * Whether the machine is waiting for its config, or that config is the cause. Replacing it would not help. A machine that
 * was rolled back no longer runs that config.
 */
function isWaiting(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const isFresh = machine.facts?.contact === 'maintenance' && machine.installation !== 'ConfigApplied';
  const rejection = currentRejection(machine);
  // A failed installation leaves the machine in maintenance mode, so it does not explain its silence.
  const hasHung = rejection?.failedInstalls !== undefined && hasOutage(machine, 'silence');
  return (
    isFresh ||
    (rejection !== undefined && rejection.rolledBack !== true && !hasHung) ||
    awaitsInstallRetry(snapshot, machine, startupLimitOf(snapshot))
  );
}
