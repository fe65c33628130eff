/** The limit on a set's unhealthy machines, above which a common cause is likely and automatic replacement stops. */
import { headcount, quorumOf, type Membership } from '../../quorum/etcd-membership';
import type { ClusterSnapshot, MachineSetView, MachineView } from '../model/cluster-snapshot';
import { runsUnprovenRelease } from '../observe/changes/observe-release';
import { isVoter, memberOf } from '../observe/etcd/control-plane-removals';
import { observeMembership } from '../observe/etcd/observe-membership';
import { ASKED_FOR, maxUnhealthyWorkers, type HealthProblem } from '../observe/health/unhealthy-machines';
import { coveredByStandIns } from '../observe/supply/observe-turnover';
import { isRequested } from './is-requested';

/** How many machines of a set may be unhealthy at once. For a control plane, as many as quorum tolerates. */
export function maxUnhealthy(set: MachineSetView, membership: Membership): number {
  if (set.role === 'worker') {
    return maxUnhealthyWorkers(set);
  }
  const voters = membership.known ? headcount(membership.members).n : set.replicas;
  return Math.max(1, voters - quorumOf(voters));
}

export const hasVote = (membership: Membership, { machine }: HealthProblem): boolean =>
  memberOf(membership, machine.id)?.isLearner === false;

export function countUnhealthy(
  snapshot: ClusterSnapshot,
  set: MachineSetView,
  problems: readonly HealthProblem[],
): number {
  const membership = observeMembership(snapshot);
  // A healthy voter whose new release explains its fault must not keep a dead member from being replaced.
  const affectsQuorum = (a: HealthProblem): boolean =>
    hasVote(membership, a) &&
    !(isVoter(membership, a.machine.id) && runsUnprovenRelease(snapshot, a.machine));
  // A protected worker may stay down for days, and must not keep its own stand-in from being replaced.
  const covered = coveredByStandIns(snapshot, set);
  const counts = (a: HealthProblem): boolean =>
    set.role === 'worker' ? !covered.includes(a.machine) : affectsQuorum(a);
  return problems.filter((a) => a.overdue && !a.isTenantControlled && counts(a)).length;
}

export const isExemptFromLimit = (snapshot: ClusterSnapshot, problem: HealthProblem): boolean =>
  problem.machine.role === 'worker' ? isExemptWorker(snapshot, problem.machine) : isExemptMember(problem);

/** A user has asked, nothing is left of the worker to lose, or it has never worked and its successor gets another config. */
function isExemptWorker(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const { gone, facts, history, configHash, desiredConfigHash } = machine;
  const hasWorked = history.healthyAt !== undefined || facts?.nodeReady === true;
  const isCorrected = !hasWorked && configHash !== undefined && configHash !== desiredConfigHash;
  return gone || isCorrected || isRequested(snapshot, machine);
}

/**
 * Nothing is left of the member to lose, or a user has asked and it has a fault. With the limit, two faults that cost
 * no quorum would block each other's repair for good. `refuseLoss` still protects quorum.
 */
const isExemptMember = ({ machine, reason }: HealthProblem): boolean =>
  machine.gone || (machine.replacementAsked !== undefined && reason !== ASKED_FOR);
