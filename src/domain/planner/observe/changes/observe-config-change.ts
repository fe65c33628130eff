/** Decides whether to wait for, accept or roll back an unverified config change. */
import {
  API_CHECK,
  findChangeProblem,
  hasSamePods,
  isNodeMissingForOtherReasons,
  lacksPodStatuses,
  NO_EVIDENCE_WAIT_MS,
  NO_POD_STATUSES,
  type ChangeProblem,
  type ConfigChange,
} from '../../../machines/config-change';
import { STALE_STATUSES } from '../../../machines/stale-statuses';
import { headcount } from '../../../quorum/etcd-membership';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';
import { changedComponents, configTrial } from './change-trials';
import { controlPlaneMachines, judgeTrial, type TrialProblem } from './judge-trial';
import { isUpgrading } from './observe-talos-versions';
import { isAvailable } from '../health/is-available';
import { hasConfig, mayReturn } from '../health/machine-health';
import { API_SERVER } from '../health/observe-components';
import { isOverloaded, OUT_OF_MEMORY } from '../health/observe-overload';
import { observeMembership } from '../etcd/observe-membership';
import { activeMachines } from '../supply/member-machines';

/** How long a reachable machine may take to become healthy with a new config. */
export const CONFIG_CHANGE_LIMIT_MS = 10 * 60_000;

type Problem = ChangeProblem & Partial<Pick<TrialProblem, 'isAdvancing' | 'moves'>>;

export interface ChangeVerdict extends Problem {
  /** What to do about a config change. A `stalled` one cannot be verified now, and must not block repairs. */
  readonly outcome: 'pending' | 'stalled' | 'over' | 'roll-back';
  /** The change was a rollback, and the machine is still unhealthy. */
  readonly curedNothing?: true;
  /** The config is verified here, and can still fail on another member, or once the API server is back. */
  readonly keepsPrevious?: true;
}

/** Evaluates a machine's unverified config change. Undefined if it has none. */
export function observeConfigChange(
  snapshot: ClusterSnapshot,
  machine: MachineView,
): ChangeVerdict | undefined {
  const { configChange: change, facts } = machine;
  if (change === undefined) {
    return undefined;
  }
  if (
    facts?.contact === 'maintenance' ||
    (machine.role === 'control-plane' && snapshot.cluster.bootstrappedAt === undefined)
  ) {
    return { outcome: 'over', message: 'the machine is being reinstalled' };
  }
  if (facts?.contact !== 'configured') {
    return { outcome: 'stalled', message: 'the Talos API is unreachable' };
  }
  if (
    isUpgrading(machine) &&
    (machine.upgrade?.kind === 'upgrade' || machine.upgrade?.bootId === facts.bootId)
  ) {
    return { outcome: 'pending', message: 'the machine is rebooting' };
  }
  const verdict = verify(snapshot, machine, change);
  // Undoing a change that needed a reboot takes another one.
  const mayReboot = verdict.outcome === 'roll-back' && facts.bootId !== change.baseline.bootId;
  return mayReboot && isNeededForQuorum(snapshot, machine)
    ? { outcome: 'stalled', message: `${verdict.message}; a rollback now would cost etcd its quorum` }
    : verdict;
}

/** Never true of an only member, whose downtime was accepted with the change. */
export function isNeededForQuorum(snapshot: ClusterSnapshot, { id }: MachineView): boolean {
  const membership = observeMembership(snapshot);
  if (!membership.known) {
    return false;
  }
  const { n, healthy, quorum } = headcount(membership.members);
  const others = headcount(membership.members.filter(({ machineId }) => machineId !== id));
  return n > 1 && healthy >= quorum && others.healthy < quorum;
}

function verify(snapshot: ClusterSnapshot, machine: MachineView, change: ConfigChange): ChangeVerdict {
  const { facts, factsAt = change.sentAt, role, configHash } = machine;
  const isAcknowledged = configHash === change.hash;
  if (change.isRollback === true && !isAcknowledged) {
    return { outcome: 'roll-back', message: 'the rollback was not acknowledged' };
  }
  // A rollback is sent until the machine accepts it, and keeps the time of its first attempt.
  const acceptedMs = change.isRollback === true ? (machine.configAppliedAt?.getTime() ?? 0) : 0;
  const ageMs = factsAt.getTime() - Math.max(change.sentAt.getTime(), acceptedMs);
  const found = findChangeProblem(change, facts, role, ageMs);
  if (found === undefined && isUnverifiable(snapshot, machine)) {
    return awaitPodStatuses(snapshot, machine, change);
  }
  return role === 'control-plane' && change.isRollback !== true && found?.isFinal !== true
    ? tryComponents(snapshot, machine, change, found)
    : judge(snapshot, machine, change, found);
}

/** Only a crash goes before a problem that was already found. */
function tryComponents(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  change: ConfigChange,
  found: ChangeProblem | undefined,
): ChangeVerdict {
  const trial = judgeTrial(snapshot, configTrial(snapshot, machine, change));
  if (trial === undefined || (found !== undefined && trial.isFinal !== true)) {
    return judge(snapshot, machine, change, found);
  }
  if (trial.isAdvancing === true) {
    return { ...trial, outcome: 'pending' };
  }
  const verdict = judge(snapshot, machine, change, trial);
  return verdict.outcome !== 'pending' && mayRepairServer(machine, change)
    ? { ...trial, outcome: 'over' }
    : verdict;
}

/** A config that restarts an API server which was down may be its cure. The previous one is then worse, whatever else fails. */
function mayRepairServer({ facts }: MachineView, { baseline }: ConfigChange): boolean {
  const isUntouched =
    baseline.bootId === facts?.bootId &&
    baseline.podSpecs?.[API_SERVER] !== undefined &&
    baseline.podSpecs[API_SERVER] === facts?.staticPodSpecs?.[API_SERVER];
  return !baseline.passing.includes(API_CHECK) && !isUntouched;
}

function verified(snapshot: ClusterSnapshot, machine: MachineView, change: ConfigChange): ChangeVerdict {
  const keepsPrevious =
    change.previous !== undefined &&
    change.isRollback !== true &&
    !mayRepairServer(machine, change) &&
    snapshot.cluster.caRotation?.turnsLeft === undefined &&
    changedComponents(change, machine).length > 0 &&
    (controlPlaneMachines(snapshot).length > 1 || machine.facts?.kubernetesReady !== true);
  return { outcome: 'over', message: 'the config is verified', ...(keepsPrevious && { keepsPrevious }) };
}

/** A managed control plane's config is not verified without pod statuses: a crashing scheduler would go unnoticed. */
export const isUnverifiable = (
  { cluster }: ClusterSnapshot,
  { role, facts, configChange }: MachineView,
): boolean =>
  cluster.managed &&
  role === 'control-plane' &&
  configChange !== undefined &&
  configChange.isRollback !== true &&
  facts?.contact === 'configured' &&
  lacksPodStatuses(facts);

/** Only a config that made the statuses vanish is rolled back. */
function awaitPodStatuses(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  change: ConfigChange,
): ChangeVerdict {
  const message = machine.facts?.podStatusesStale === true ? STALE_STATUSES : NO_POD_STATUSES;
  const hadStatuses = change.baseline.components['kube-apiserver']?.ready === true;
  if (hadStatuses && change.previous !== undefined) {
    return judge(snapshot, machine, change, { message });
  }
  return { outcome: isOverdue(snapshot, machine, change) ? 'stalled' : 'pending', message };
}

function judge(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  change: ConfigChange,
  problem: ChangeProblem | undefined,
): ChangeVerdict {
  const { facts, factsAt = change.sentAt, role, configHash } = machine;
  if (problem === undefined) {
    return configHash === change.hash || factsAt.getTime() - change.sentAt.getTime() >= NO_EVIDENCE_WAIT_MS
      ? verified(snapshot, machine, change)
      : { outcome: 'pending', message: 'the config was not acknowledged' };
  }
  if (isOverloadedAnyway(machine, change)) {
    return { outcome: 'stalled', message: OUT_OF_MEMORY };
  }
  if (problem.isFinal !== true && !isOverdue(snapshot, machine, change)) {
    return { ...problem, outcome: 'pending' };
  }
  if (change.previous === undefined || change.isRollback === true) {
    return { ...problem, outcome: 'over', ...(change.isRollback && { curedNothing: true }) };
  }
  if (problem.component === undefined && isNodeMissingForOtherReasons(change, facts, role)) {
    return { outcome: 'stalled', message: 'the Node is missing' };
  }
  const isConfigAtFault = problem.isFinal === true || isRestHealthy(snapshot, machine);
  return { ...problem, outcome: isConfigAtFault ? 'roll-back' : 'stalled' };
}

/** A config that left the static pods as they were did not overload the machine, and must not hold up the resize that it may be for. */
const isOverloadedAnyway = (machine: MachineView, { baseline }: ConfigChange): boolean =>
  isOverloaded(machine) && hasSamePods(baseline, machine.facts);

/**
 * Whether verifying a config change has timed out. The timeout restarts after a reboot, a missing Node or a
 * control-plane outage, and is shorter for an old change.
 */
function isOverdue(
  { now, cluster }: ClusterSnapshot,
  { history }: MachineView,
  { sentAt }: ConfigChange,
): boolean {
  const elapsedMs = (since: Date = sentAt): number => now.getTime() - since.getTime();
  const starts = [sentAt, history.returnedAt, history.nodeReturnedAt, cluster.availableSince];
  const limitMs = elapsedMs() >= 3 * CONFIG_CHANGE_LIMIT_MS ? NO_EVIDENCE_WAIT_MS : CONFIG_CHANGE_LIMIT_MS;
  return starts.every((since) => elapsedMs(since) >= limitMs);
}

/** A config change is blamed for an unhealthy machine only if no wider outage explains it. */
const isRestHealthy = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  machine.role === 'worker'
    ? isAvailable(snapshot)
    : !activeMachines(snapshot).some((other) => other !== machine && hasLostApiServer(other)) &&
      !snapshot.machines.some(isLostMember);

/** A new machine that waits for its config is no sign of an outage. */
const hasLostApiServer = (machine: MachineView): boolean =>
  machine.role === 'control-plane' && hasConfig(machine) && machine.facts?.kubernetesReady !== true;

const isLostMember = (machine: MachineView): boolean =>
  machine.role === 'control-plane' && mayReturn(machine);

export const unreadyApiServer = (snapshot: ClusterSnapshot, except: MachineView): MachineView | undefined =>
  activeMachines(snapshot).find(
    (m) => m.role === 'control-plane' && m !== except && m.facts?.kubernetesReady !== true,
  );

/** Whether a machine's config change is being verified or rolled back. Remediation and other disruptions wait for it. */
export function isChangeInFlight(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const outcome = observeConfigChange(snapshot, machine)?.outcome;
  return outcome !== undefined && outcome !== 'stalled';
}
