/**
 * Repairs unhealthy machines, and replaces those that stay unhealthy if `replacement-rules.ts` allows it. Failed
 * replacements are retried a few times with backoff, and then need manual action.
 */
import { evaluateMachineHealth } from '../../machines/evaluate-machine-health';
import { isTalosDown } from '../../machines/machine-outages';
import { mayRemove } from '../../quorum/check-membership-change';
import { headcount, type Membership } from '../../quorum/etcd-membership';
import { oncePer } from '../../shared/once-per';
import { announceWipe } from '../disruption/announce-wipe';
import { beginDeparture } from '../disruption/departure-transitions';
import { awaitsProbes, describeQuorum, type Objection } from '../disruption/operator-requests';
import type { Decision } from '../model/cluster-plan';
import {
  isProtected,
  requestOf,
  type ClusterSnapshot,
  type MachineSetView,
  type MachineView,
  type RemediationView,
} from '../model/cluster-snapshot';
import { step, type ClusterStep } from '../model/cluster-step';
import { memberOf } from '../observe/etcd/control-plane-removals';
import { lacksDiscovery } from '../observe/health/observe-discovery';
import { overloadedMachines } from '../observe/health/observe-overload';
import { observeMembership } from '../observe/etcd/observe-membership';
import { hasPlannedWork } from '../observe/changes/planned-work';
import { planRequestedRepair, refuseRequest } from './plan-requested-repair';
import { mayPowerCycle, planRepair, restartingMachine } from './plan-repair';
import { recheckPowerCycles } from './recheck-power-cycle';
import { isOnlyMember, previousOf, refuseReplacement, type No } from './replacement-rules';
import { countUnhealthy, hasVote, maxUnhealthy } from './unhealthy-limit';
import {
  healthProblems,
  needsRestartForWipe,
  type HealthProblem,
} from '../observe/health/unhealthy-machines';
import { awaitsSuccessor, mayAwaitSuccessor, standInTerms } from '../observe/supply/observe-turnover';
import { rebuildSource } from '../observe/etcd/observe-backups';
import { findBrokenPair } from '../observe/etcd/broken-pair';
import type { ReplacementRefusal } from '../model/refusal';
import type { Wait } from '../model/wait';
import { awaitReplacement } from './await-replacement';
import { activeMachines } from '../observe/supply/member-machines';
import { isBeingRemoved } from '../observe/supply/read-departure';

export const planRemediation = oncePer((snapshot: ClusterSnapshot): Decision => {
  const membership = observeMembership(snapshot);
  const followUps = snapshot.remediations.flatMap((r) => planRemediationEnd(snapshot, r));
  const parts = snapshot.sets.map((set) => ofSet(snapshot, set, membership));
  const restarting = restartingMachine(snapshot);
  const requested = planRequestedRepair(snapshot);
  const automatic = parts
    .flatMap((p) => p.steps)
    .filter(({ disruptive }) => !disruptive || restarting === undefined);
  return {
    ...(restarting && { inFlight: `${restarting.hostname} is being restarted` }),
    followUps: [
      ...recheckPowerCycles(snapshot, (machine) => objectToPowerCycle(snapshot, machine)),
      ...followUps,
      ...[requested, ...parts].flatMap((p) => p.followUps ?? []),
    ],
    steps: [...requested.steps, ...automatic],
    waiting: [...[requested, ...parts].flatMap((p) => p.waiting), ...watchOverloads(snapshot)],
    refused: parts.flatMap((p) => p.refused ?? []),
  };
});

/** Between two kills the machine is healthy. Its cluster must not become idle then, or the verdict would not follow. */
const watchOverloads = (snapshot: ClusterSnapshot): Decision['waiting'] =>
  overloadedMachines(snapshot)
    .filter(({ history }) => history.unhealthySince === undefined)
    .map(({ hostname }) => ({ on: hostname, cause: 'Overloaded' }));

function ofSet(snapshot: ClusterSnapshot, set: MachineSetView, membership: Membership): Decision {
  const toRepair = healthProblems(snapshot, set).filter(({ machine }) => !awaitsSuccessor(snapshot, machine));
  const problems = toRepair.sort(
    (a, b) =>
      Number(hasVote(membership, a)) - Number(hasVote(membership, b)) ||
      a.since.getTime() - b.since.getTime() ||
      (a.machine.id < b.machine.id ? -1 : 1),
  );
  const overdue = problems.filter((a) => a.overdue);
  const unhealthy = countUnhealthy(snapshot, set, problems);
  const willBeReplaced = (a: HealthProblem): boolean =>
    isReplaceable(set, a) &&
    !lacksDiscovery(snapshot, a.machine) &&
    !hasPlannedWork(snapshot) &&
    refuseReplacement(snapshot, set, membership, a, unhealthy) === undefined;
  const notOverdue = problems
    .filter((a) => !a.overdue && a.machine.history.healthyAt !== undefined)
    .map((problem): Wait => ({
      on: problem.machine.hostname,
      cause: 'MachineUnhealthy',
      problem,
      willBeReplaced: willBeReplaced(problem),
    }));
  const checked = overdue.map((a) => {
    const no = refuseReplacement(snapshot, set, membership, a, unhealthy);
    return { ...a, no, repair: planRepair(snapshot, a, no?.refusal.reason) };
  });
  const repairs = checked.flatMap(({ repair }) => repair ?? []);
  const next = checked.find((a) => a.no === undefined && a.repair === undefined);
  const others = checked.filter((a) => a !== next && a.repair === undefined);
  const queue = others.map((problem) => awaitReplacement(snapshot, problem, problem.no));
  return {
    followUps: others.flatMap(({ machine, no }) => answerReplacementRequest(snapshot, machine, no)),
    steps:
      next === undefined
        ? repairs.flatMap((r) => r.steps).slice(0, 1)
        : [remediate(snapshot, set, next, unhealthy)],
    waiting: [...repairs.flatMap((r) => r.waiting), ...queue, ...notOverdue],
    refused: others.flatMap(({ no }) => (no === undefined ? [] : [no.refusal])),
  };
}

/** Explains why a power cycle that was ordered would not be ordered now; undefined if it would. */
function objectToPowerCycle(snapshot: ClusterSnapshot, machine: MachineView): string | undefined {
  if (machine.repair?.request !== undefined) {
    return machine.repairAsked === undefined
      ? 'the request has ended'
      : refuseRequest(snapshot, machine, machine.repairAsked)?.message;
  }
  const restoresQuorum = findBrokenPair(snapshot)?.lost === machine && !isProtected(machine);
  return restoresQuorum ? undefined : objectToRepair(snapshot, machine);
}

function objectToRepair(snapshot: ClusterSnapshot, machine: MachineView): string | undefined {
  const set = snapshot.sets.find(({ id }) => id === machine.setId);
  const problems = set === undefined ? [] : healthProblems(snapshot, set);
  const problem = problems.find((one) => one.machine === machine && one.overdue);
  if (set === undefined || problem === undefined) {
    return needsRestartForWipe(snapshot, machine) ? undefined : 'the machine no longer needs it';
  }
  const membership = observeMembership(snapshot);
  const no = refuseReplacement(snapshot, set, membership, problem, countUnhealthy(snapshot, set, problems));
  return mayPowerCycle(snapshot, machine, no?.refusal.reason)
    ? undefined
    : (no?.words ?? 'it is no longer safe');
}

const QUORUM_REASONS: readonly ReplacementRefusal[] = ['QuorumLost', 'QuorumAtRisk', 'TooManyUnhealthy'];

/** Explains why a request to replace the machine would not run now; undefined if it would. */
export function objectToReplacement(observed: ClusterSnapshot, asked: MachineView): Objection | undefined {
  const { id, setId } = asked;
  if (mayAwaitSuccessor(observed, asked) && activeMachines(observed).includes(asked)) {
    return undefined;
  }
  const replacementAsked = { by: '', at: observed.now, reason: '' };
  const machines = observed.machines.map((m) => (m.id === id ? { ...m, replacementAsked } : m));
  const snapshot = { ...observed, machines };
  const set = snapshot.sets.find((one) => one.id === setId);
  const problems = set === undefined ? [] : healthProblems(snapshot, set);
  const problem = problems.find(({ machine }) => machine.id === id);
  if (set === undefined || problem === undefined) {
    return { reason: 'MachineChanging', message: 'the machine is being removed or upgraded' };
  }
  const membership = observeMembership(snapshot);
  const no = refuseReplacement(snapshot, set, membership, problem, countUnhealthy(snapshot, set, problems));
  if (no === undefined) {
    return undefined;
  }
  const { reason } = no.refusal;
  const terms = { now: snapshot.now, changeInFlight: false };
  const { arithmetic } = mayRemove(membership, memberOf(membership, id)?.id ?? '', terms);
  const isOfQuorum = set.role === 'control-plane' && QUORUM_REASONS.includes(reason);
  return {
    reason,
    message: isOfQuorum && arithmetic ? `${no.words} (${describeQuorum(arithmetic)})` : no.words,
  };
}

/** Refuses a blocked request to replace a machine at once, so that it cannot run unexpectedly hours later. */
function answerReplacementRequest(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  no: No | undefined,
): readonly ClusterStep[] {
  const asked = machine.replacementAsked;
  if (asked === undefined || no === undefined) {
    return [];
  }
  const { reason } = no.refusal;
  const markedId = machine.requestId ?? machine.id;
  return awaitsProbes(snapshot, asked, reason)
    ? []
    : [step('RefuseReplacement', machine.hostname, no.words, { markedId, reason })];
}

/** Its Talos API does not answer, but it still takes part in Kubernetes. */
const isOnlyUnreachable = ({ facts }: MachineView): boolean =>
  facts !== undefined && isTalosDown(facts) && (facts.nodeReady ?? facts.kubernetesServes) === true;

const isReplaceable = (
  { sourceKind, repair }: MachineSetView,
  { machine, isTenantControlled }: HealthProblem,
): boolean =>
  sourceKind !== 'machines' &&
  repair?.enabled !== false &&
  !isTenantControlled &&
  !isOnlyUnreachable(machine) &&
  !isProtected(machine);

function remediate(
  snapshot: ClusterSnapshot,
  set: MachineSetView,
  { machine, reason, message }: HealthProblem,
  unhealthy: number,
): ClusterStep {
  const request = requestOf(snapshot, machine.requestId);
  const previous = request === undefined ? undefined : previousOf(snapshot, request);
  const membership = observeMembership(snapshot);
  const restoreFrom =
    isOnlyMember(snapshot, machine) && snapshot.cluster.bootstrappedAt !== undefined
      ? rebuildSource(snapshot, machine)
      : undefined;
  const standIns = standInTerms(snapshot, set, machine);
  const replacing = step('Remediate', machine.hostname, message, {
    machineId: machine.id,
    requestId: machine.requestId ?? '',
    setId: set.id,
    reason,
    attempt: (previous?.attempt ?? 0) + 1,
    // An automatic rebuild hands the lost machine to its provider at once.
    ...(restoreFrom && {
      restoreFrom,
      ...(machine.replacementAsked ? { isRequested: true } : announceWipe(snapshot, machine)),
    }),
    ...(machine.hasDataDisk && machine.replacementAsked === undefined && { keepsDataDisk: true }),
    ...(set.role === 'worker' && { departure: beginDeparture(snapshot, machine, 'Repair').to }),
    ...(standIns && { standIns }),
    arithmetic: {
      unhealthy,
      maxUnhealthy: maxUnhealthy(set, membership),
      ...(membership.known && set.role === 'control-plane' && headcount(membership.members)),
    },
  });
  return { ...replacing, disruptive: set.role === 'control-plane' };
}

/** A remediation ends when the replacement machine is healthy, or is no longer needed. */
function planRemediationEnd(snapshot: ClusterSnapshot, remediation: RemediationView): readonly ClusterStep[] {
  const { id: remediationId, hostname, replacementRequestId, endedAt } = remediation;
  if (endedAt !== undefined) {
    return [];
  }
  const end = (outcome: 'Replaced' | 'Failed' | 'Dropped', because: string): readonly ClusterStep[] => [
    step('EndRemediation', hostname, because, { remediationId, outcome }),
  ];
  if (snapshot.remediations.some((r) => r.requestId === replacementRequestId)) {
    return end('Failed', 'the replacement machine was also unhealthy');
  }
  const request = requestOf(snapshot, replacementRequestId);
  if (request === undefined || isBeingRemoved(request)) {
    return end('Dropped', 'a replacement is no longer needed');
  }
  const machine = snapshot.machines.find((m) => m.requestId === request.id);
  const isHealthy =
    machine?.facts !== undefined &&
    !machine.gone &&
    evaluateMachineHealth(machine.facts, machine.role).status === 'True';
  // Another machine would not fix a tenant-controlled check, and an open remediation blocks the next one.
  const isSound = snapshot.sets
    .flatMap((set) => (set.id === request.setId ? healthProblems(snapshot, set) : []))
    .some((problem) => problem.machine === machine && problem.overdue && problem.isTenantControlled);
  return machine !== undefined && (isHealthy || isSound)
    ? end('Replaced', `replaced by ${machine.hostname}`)
    : [];
}
