/** Rules for replacing an unhealthy machine. They are checked in order, and the first failure is reported. */
import { backoffMs } from '../../shared/backoff';
import { isTalosDown, servesKubernetes } from '../../machines/machine-outages';
import { headcount, isQuorate, type Membership } from '../../quorum/etcd-membership';
import { mayAdd, mayRemove } from '../../quorum/check-membership-change';
import { counted } from '../../shared/counted';
import {
  controlPlaneSet,
  isInService,
  requestOf,
  type ClusterSnapshot,
  type MachineRequestView,
  type MachineSetView,
  type MachineView,
  type RemediationView,
} from '../model/cluster-snapshot';
import { whyKeepData } from '../observe/etcd/last-copy';
import { QUORUM_MESSAGES, refusalOf } from '../disruption/membership-change';
import {
  hasLeftEtcd,
  isVoter,
  blockingControlPlaneRemoval,
  memberOf,
  stayingControlPlane,
} from '../observe/etcd/control-plane-removals';
import {
  BOOT_BLOCKED,
  healthProblems,
  MAX_RETRIES,
  RETRY_PERIOD_MS,
  type HealthProblem,
} from '../observe/health/unhealthy-machines';
import { hasConfig } from '../observe/health/machine-health';
import { isAvailable } from '../observe/health/is-available';
import { isBeyondRepair, OVERLOADED } from '../observe/health/observe-overload';
import { rebuildSource } from '../observe/etcd/observe-backups';
import { REBUILD_ACTOR } from '../observe/etcd/observe-restore';
import { joiningMachines } from '../observe/etcd/joining-machines';
import { isRequested } from './is-requested';
import { isExemptFromLimit, maxUnhealthy } from './unhealthy-limit';
import { whyRepairWaits } from './limit-held-workers';
import { observeSuccession } from '../observe/supply/observe-succession';
import { findDefect, whyNotServing } from '../observe/supply/observe-successor';
import { NODE_STILL_READY } from './hung-talos-api';
import { waitsToJoin } from '../observe/etcd/quorum-loss';
import type { Refusal, ReplacementRefusal } from '../model/refusal';
import {
  findReleaseReplacement,
  hasBrokenRelease,
  lacksWorkingRelease,
} from '../observe/changes/release-replacement';

/** A replacement machine that stays healthy for this long resets the count of failed replacements. */
export const MIN_HEALTHY_MS = 60 * 60_000;

/** Why a machine is not replaced when only tenant-controlled checks fail. */
export const NOT_MACHINE_FAULT = 'NotMachineFault';

/** Unlike `BOOT_BLOCKED`, this is for the platform's operators to fix. */
export const MANAGED_BOOT_BLOCKED = 'ManagedBootBlocked';

export interface No {
  readonly refusal: Refusal<ReplacementRefusal>;
  readonly words: string;
}

export function refuseReplacement(
  snapshot: ClusterSnapshot,
  set: MachineSetView,
  membership: Membership,
  problem: HealthProblem,
  unhealthy: number,
): No | undefined {
  const { machine } = problem;
  const no = (reason: ReplacementRefusal, words: string, arithmetic?: Refusal['arithmetic']): No => ({
    words,
    refusal: { action: 'Remediate', target: machine.hostname, reason, ...(arithmetic && { arithmetic }) },
  });
  const request = requestOf(snapshot, machine.requestId);
  const hold = refuseHeld(snapshot, set, machine, no);
  if (hold !== undefined || request === undefined) {
    return hold;
  }
  if (isBeyondRepair(snapshot, machine) && !isRequested(snapshot, machine)) {
    return no(OVERLOADED, 'another machine of the same size would run out of memory too');
  }
  const blameless = refuseBlameless(snapshot, set, problem, no);
  if (blameless !== undefined) {
    return blameless;
  }
  const { facts } = machine;
  if (facts?.nodeReady === true && isTalosDown(facts) && machine.replacementAsked === undefined) {
    return no(NODE_STILL_READY, 'Quorate cannot reach the machine, but it still reports to Kubernetes');
  }
  const max = maxUnhealthy(set, membership);
  if (unhealthy > max && !isExemptFromLimit(snapshot, problem)) {
    const arithmetic = { unhealthy, maxUnhealthy: max, of: set.replicas };
    return no('TooManyUnhealthy', `too many machines are unhealthy (${unhealthy}, limit ${max})`, arithmetic);
  }
  // Replacing a machine that is not an etcd voter disrupts nothing, and it may be what keeps another from joining.
  const isFree =
    set.role === 'control-plane' &&
    (memberOf(membership, machine.id)?.isLearner !== false || blocksJoins(snapshot, membership, machine.id));
  const open = isFree ? undefined : findBlockingRemediation(snapshot, set, machine);
  if (open !== undefined) {
    return no('RemediationInProgress', `the replacement of ${open.hostname} is not healthy yet`);
  }
  const leaving = blockingControlPlaneRemoval(snapshot, membership);
  if (leaving !== undefined) {
    return no('MachineBeingDeleted', `${leaving.machine.hostname} is leaving the control plane`);
  }
  return (
    refuseQueueing(snapshot, machine, no) ??
    refuseRetry(snapshot, request, no) ??
    refuseLoss(snapshot, set, membership, machine, no) ??
    refuseLastServer(snapshot, machine, no) ??
    refuseBesideTrial(snapshot, membership, machine, no) ??
    refuseForRelease(snapshot, membership, machine, no)
  );
}

/** A voter that a release has broken stays until its successor works, and gets none with that same release. */
function refuseForRelease(
  snapshot: ClusterSnapshot,
  membership: Membership,
  machine: MachineView,
  no: Say,
): No | undefined {
  if (isRequested(snapshot, machine)) {
    return undefined;
  }
  if (lacksWorkingRelease(snapshot, machine)) {
    return no('NoWorkingRelease', 'a new machine would get the Talos release that has failed on this one');
  }
  return findReleaseReplacement(snapshot)?.old === machine && isVoter(membership, machine.id)
    ? no('MachineJoining', 'a machine with the working Talos release takes over from it')
    : undefined;
}

/** Refuses to replace a machine for a cause that its successor would have too. */
function refuseBlameless(
  snapshot: ClusterSnapshot,
  { role, sourceKind }: MachineSetView,
  { isTenantControlled, reason, machine }: HealthProblem,
  no: Say,
): No | undefined {
  if (!isTenantControlled) {
    return undefined;
  }
  if (reason === BOOT_BLOCKED) {
    const words = 'another machine with the same image and config would wait too';
    return no(sourceKind === 'managed' ? MANAGED_BOOT_BLOCKED : BOOT_BLOCKED, words);
  }
  if (hasBrokenRelease(snapshot, machine)) {
    return no(NOT_MACHINE_FAULT, 'the machine itself is healthy, but its Talos release has failed');
  }
  // Without a control plane no worker is healthy, which `refuseLoss` reports.
  return role === 'control-plane' || isAvailable(snapshot)
    ? no(NOT_MACHINE_FAULT, 'the machine itself is healthy, so the cause is probably inside the cluster')
    : undefined;
}

/** An old machine is not left to successors that do not work. They fail and leave first, and it can then be repaired. */
function refuseBesideTrial(
  snapshot: ClusterSnapshot,
  membership: Membership,
  machine: MachineView,
  no: Say,
): No | undefined {
  const { olds = [], successors = [] } = observeSuccession(snapshot) ?? {};
  if (!olds.includes(machine) || !isVoter(membership, machine.id) || machine.replacementAsked !== undefined) {
    return undefined;
  }
  const others = stayingControlPlane(snapshot).filter(
    (other) => other !== machine && isVoter(membership, other.id),
  );
  const isFailing = (other: MachineView): boolean =>
    successors.some((one) => one.machine === other) && findDefect(other, machine) !== undefined;
  return others.length > 0 && others.every(isFailing)
    ? no('MachineJoining', 'its successor does not work')
    : undefined;
}

/**
 * A member leaves etcd before its replacement joins, so the other members are its successors meanwhile. One of them must
 * serve before a user may remove a member that does.
 */
function refuseLastServer(snapshot: ClusterSnapshot, machine: MachineView, no: Say): No | undefined {
  const { replacementAsked, facts } = machine;
  if (
    replacementAsked === undefined ||
    facts === undefined ||
    !servesKubernetes(facts) ||
    !isInService(snapshot)
  ) {
    return undefined;
  }
  const lacks = stayingControlPlane(snapshot)
    .filter(({ id }) => id !== machine.id)
    .map((other) => ({ hostname: other.hostname, why: whyNotServing(snapshot, other, machine) }));
  if (lacks.some(({ why }) => why === undefined)) {
    return undefined;
  }
  const reasons = lacks.map(({ hostname, why }) => `${hostname}: ${why}`).join('; ');
  return no('LastServer', `no other machine serves (${reasons})`);
}

function refuseQueueing(snapshot: ClusterSnapshot, machine: MachineView, no: Say): No | undefined {
  const why = machine.role === 'worker' ? whyRepairWaits(snapshot, machine) : undefined;
  return why === undefined ? undefined : no('MachineBeingDeleted', why);
}

/** Refuses what a user, the template or the circuit breaker has ruled out. */
function refuseHeld(
  snapshot: ClusterSnapshot,
  { repair }: MachineSetView,
  machine: MachineView,
  no: Say,
): No | undefined {
  if (machine.kept !== undefined) {
    return no('Kept', `the machine is excluded from replacement: ${machine.kept.reason}`);
  }
  if (machine.locked) {
    return no('Locked', 'the machine is locked');
  }
  if (requestOf(snapshot, machine.requestId) === undefined) {
    return no('NotOwned', 'a machine named in the template must be replaced by its owner');
  }
  if (isRequested(snapshot, machine)) {
    return undefined;
  }
  if (repair?.enabled === false) {
    return no('RepairOff', 'repair is turned off for its pool');
  }
  return machine.remediationPaused === true
    ? no('RemediationPaused', 'many machines are failing at once, so automatic remediation is paused')
    : undefined;
}

/** etcd accepts no new member while a voter is down, so replacing that voter must not wait for a join. */
function blocksJoins({ now }: ClusterSnapshot, membership: Membership, machineId: string): boolean {
  const admission = mayAdd(membership, { now, changeInFlight: false });
  return (
    !admission.allowed &&
    admission.reason === 'VoterAway' &&
    memberOf(membership, machineId)?.health !== 'healthy'
  );
}

/**
 * Finds another machine replacement that must finish first. A requested or repeated worker replacement does not wait
 * for one that also failed, which would deadlock.
 */
function findBlockingRemediation(
  snapshot: ClusterSnapshot,
  set: MachineSetView,
  machine: MachineView,
): RemediationView | undefined {
  const open = snapshot.remediations.filter((r) => r.setId === set.id && r.endedAt === undefined);
  const others = open.filter((r) => r.replacementRequestId !== machine.requestId);
  const isReplacement = others.length < open.length;
  const skipsFailed = set.role === 'worker' && (isReplacement || isRequested(snapshot, machine));
  const failed = skipsFailed ? healthProblems(snapshot, set).filter((p) => p.overdue) : [];
  return others.find((r) => !failed.some((p) => p.machine.requestId === r.replacementRequestId));
}

type Say = (reason: ReplacementRefusal, words: string, arithmetic?: Refusal['arithmetic']) => No;

/** Finds the earlier replacement that created this machine, if there was one. */
export function previousOf(
  snapshot: ClusterSnapshot,
  request: MachineRequestView,
): RemediationView | undefined {
  const previous = snapshot.remediations.find((r) => r.replacementRequestId === request.id);
  const isOver =
    previous !== undefined && snapshot.now.getTime() - previous.startedAt.getTime() >= MIN_HEALTHY_MS;
  return isOver ? undefined : previous;
}

function refuseRetry(snapshot: ClusterSnapshot, request: MachineRequestView, no: Say): No | undefined {
  const previous = previousOf(snapshot, request);
  const { restore } = snapshot.cluster;
  // A requested restore cannot go on until the lost machines are replaced, and earlier attempts must not delay it.
  const isForRestore =
    restore !== undefined && restore.by !== REBUILD_ACTOR && controlPlaneSet(snapshot)?.id === request.setId;
  if (previous === undefined || (isForRestore && previous.startedAt < restore.at)) {
    return undefined;
  }
  const { attempt, startedAt } = previous;
  if (attempt > MAX_RETRIES) {
    return no('RetriesExhausted', `${counted(attempt, 'replacement')} in a row failed`, {
      attempt,
      maxRetry: MAX_RETRIES,
    });
  }
  const pause = backoffMs(attempt - 1, RETRY_PERIOD_MS);
  return snapshot.now.getTime() - startedAt.getTime() < pause
    ? no('RetryTooSoon', `the next attempt starts ${pause / 60_000} minutes after the last`, { attempt })
    : undefined;
}

function refuseLoss(
  snapshot: ClusterSnapshot,
  set: MachineSetView,
  membership: Membership,
  machine: MachineView,
  no: Say,
): No | undefined {
  const machineId = machine.id;
  if (set.role === 'worker') {
    return isAvailable(snapshot) ? undefined : no('ControlPlaneAway', 'the control plane is unavailable');
  }
  if (snapshot.cluster.bootstrappedAt === undefined) {
    return isStartingEtcd(snapshot, machineId)
      ? no('MembershipStarting', 'etcd is being bootstrapped on the machine')
      : refuseDataLoss(snapshot, machine, no);
  }
  if (isOnlyMember(snapshot, machine)) {
    return refuseRebuild(snapshot, machine, no);
  }
  const member = memberOf(membership, machineId);
  const terms = { now: snapshot.now, changeInFlight: false };
  const joining = joiningMachines(snapshot).find((m) => m.id !== machineId);
  if (joining !== undefined && member?.isLearner === false && !blocksJoins(snapshot, membership, machineId)) {
    return no('MachineJoining', `${joining.hostname} is joining the control plane`);
  }
  if (membership.known && member === undefined) {
    return isQuorate(membership.members)
      ? undefined
      : no('QuorumLost', QUORUM_MESSAGES.QuorumLost, { ...headcount(membership.members) });
  }
  const verdict = mayRemove(membership, member?.id ?? '', terms);
  return verdict.allowed
    ? undefined
    : {
        refusal: refusalOf('Remediate', machine.hostname, verdict),
        words: QUORUM_MESSAGES[verdict.reason],
      };
}

/**
 * Whether the machine is the only etcd member. Machines added by a resize do not count until they have a config. Beside a
 * single machine, neither does a successor that still waits to join, nor one that has left.
 */
export function isOnlyMember(snapshot: ClusterSnapshot, { id, role, setId }: MachineView): boolean {
  const isSingle = controlPlaneSet(snapshot)?.replicas === 1 && snapshot.cluster.bootstrappedAt !== undefined;
  const isOutside = (other: MachineView): boolean => waitsToJoin(other) || hasLeftEtcd(other);
  return (
    role === 'control-plane' &&
    !snapshot.machines.some(
      (m) => m.setId === setId && m.id !== id && hasConfig(m) && !(isSingle && isOutside(m)),
    )
  );
}

/** A reachable machine that was told to bootstrap may hold the only copy of etcd. */
const isStartingEtcd = ({ cluster, machines }: ClusterSnapshot, machineId: string): boolean =>
  machines.some(
    (m) =>
      m.id === machineId &&
      m.id === cluster.bootstrapMachineId &&
      m.replacementAsked !== undefined &&
      m.facts?.contact === 'configured',
  );

/** The only etcd member is replaced only when its loss is confirmed and a backup exists. */
function refuseRebuild(snapshot: ClusterSnapshot, machine: MachineView, no: Say): No | undefined {
  if (snapshot.cluster.backup?.newest === undefined) {
    return no('BackupRequired', QUORUM_MESSAGES.BackupRequired, { machines: 1 });
  }
  // Such a member is a machine that its provider wrongly reported destroyed, and has the writes since the backup.
  if (snapshot.cluster.strays.length > 0 && machine.replacementAsked === undefined) {
    return no(
      'NotLost',
      'etcd has another member, which belongs to no known machine and may have newer data',
    );
  }
  const hasFreshBackup = rebuildSource(snapshot, machine) !== undefined;
  return (
    refuseDataLoss(snapshot, machine, no) ??
    (hasFreshBackup ? undefined : no('NotLost', 'its disk may hold much newer data than the latest backup'))
  );
}

function refuseDataLoss(snapshot: ClusterSnapshot, machine: MachineView, no: Say): No | undefined {
  const why = whyKeepData(snapshot, machine);
  return why === undefined ? undefined : no('NotLost', `the machine holds the only copy of etcd, and ${why}`);
}
