/**
 * The rule that guards a cluster's service. A machine that may work is not given up, unless enough other machines of its
 * set are seen to work: as many as the set wants, or as it had before it grew.
 */
import { hasCrashingComponent } from '../../../machines/component-runs';
import { isDepartureUnderWay } from '../../../machines/departure';
import { hasOutage } from '../../../machines/machine-outages';
import { counted } from '../../../shared/counted';
import {
  isInService,
  type ClusterSnapshot,
  type MachineSetView,
  type MachineView,
} from '../../model/cluster-snapshot';
import { observeMembership } from '../etcd/observe-membership';
import { isReadyWorker, maxSurgeOf } from '../supply/observe-turnover';
import { hasConfig, isMachineReady } from './machine-health';
import {
  API_SERVER,
  componentsOf,
  hasWorkingComponents,
  isComponentBroken,
  isComponentWorking,
} from './observe-components';
import { isWorking } from './observe-node';
import { isOverloaded } from './observe-overload';
import { isEtcdGivenUp } from '../etcd/waiting-restore';
import { containerDespiteStaleStatus } from '../../../machines/stale-statuses';

/**
 * Explains why the machine's set needs it; undefined if it may be given up.
 * @param givenUp the machines that an earlier step of the same plan gives up.
 */
export function whyNeeded(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  givenUp: readonly MachineView[] = [],
): string | undefined {
  const set = snapshot.sets.find(({ id }) => id === machine.setId);
  if (set === undefined || snapshot.cluster.deleteRequestedAt !== undefined) {
    return undefined;
  }
  const others = snapshot.machines.filter(({ id }) => id !== machine.id && !givenUp.some((m) => m.id === id));
  return set.role === 'worker'
    ? whyWorkerNeeded(snapshot, set, machine, others)
    : whyMemberNeeded(snapshot, set, machine, others);
}

function whyMemberNeeded(
  snapshot: ClusterSnapshot,
  set: MachineSetView,
  machine: MachineView,
  others: readonly MachineView[],
): string | undefined {
  if (!isInService(snapshot) || !mayBeMember(snapshot, machine)) {
    return undefined;
  }
  const members = others.filter((other) => other.setId === set.id && mayBeMember(snapshot, other));
  const floor = floorOfMember(snapshot, set, machine, members);
  // One failed probe does not show that a component is broken.
  const mayWork = (name: string): boolean =>
    isComponentWorking(machine, name) ||
    (machine.history.healthyAt !== undefined && !isComponentBroken(machine, name));
  const countOthers = (name: string): number => members.filter((m) => providesComponent(m, name)).length;
  const needed = componentsOf(machine).find((name) => mayWork(name) && countOthers(name) < floor);
  return (
    needed && `${needed} works on ${counted(countOthers(needed), 'other machine')}, and must on ${floor}`
  );
}

/** Members with stale pod statuses would otherwise keep each other from being replaced. */
export const providesComponent = (machine: MachineView, name: string): boolean =>
  isComponentWorking(machine, name) ||
  (isComponentWorking(machine, API_SERVER) && containerDespiteStaleStatus(machine.facts, name) !== undefined);

function mayBeMember(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const membership = observeMembership(snapshot);
  return membership.known
    ? membership.members.some(({ machineId }) => machineId === machine.id)
    : hasConfig(machine) && machine.removal?.leftAt === undefined;
}

function floorOfMember(
  snapshot: ClusterSnapshot,
  { replicas }: MachineSetView,
  machine: MachineView,
  members: readonly MachineView[],
): number {
  if (leavesBeforeSuccessor(snapshot, machine)) {
    return 1;
  }
  // A new member that does not work in full has added nothing to what the control plane had, unless it fills a gap.
  const isOutdated = snapshot.requests.some(({ id, outdated }) => id === machine.requestId && outdated);
  const fillsGap = snapshot.remediations.some(
    ({ replacementRequestId: id }) => id !== undefined && id === machine.requestId,
  );
  const isWhole =
    hasWorkingComponents(machine) &&
    !hasCrashingComponent(machine.history) &&
    isMachineReady(machine) &&
    !isOverloaded(machine);
  const hasFailed = !isOutdated && !fillsGap && !isWhole;
  const earlier = members.filter(({ firstSeenAt }) => firstSeenAt < machine.firstSeenAt).length;
  return hasFailed && earlier > 0 ? Math.min(replicas, earlier) : replicas;
}

/** These removals wait only for one other working member. etcd admits no successor beside a member that has a fault. */
function leavesBeforeSuccessor(
  { cluster, requests, remediations }: ClusterSnapshot,
  machine: MachineView,
): boolean {
  const { requestId, replacementAsked, drainSkipAsked } = machine;
  return (
    isEtcdGivenUp(cluster.restore) ||
    (replacementAsked ?? drainSkipAsked) !== undefined ||
    remediations.some((one) => one.requestId === requestId && one.isRequested) ||
    requests.some(({ id, isAtLostSite }) => id === requestId && isAtLostSite) ||
    hasOutage(machine, 'machine')
  );
}

function whyWorkerNeeded(
  snapshot: ClusterSnapshot,
  set: MachineSetView,
  machine: MachineView,
  others: readonly MachineView[],
): string | undefined {
  const mayWork = machine.facts?.nodeReady === true || isWorking(snapshot, machine);
  const pools = poolsSwappedWith(snapshot, set);
  const isException =
    machine.drainSkipAsked !== undefined ||
    isNamedForScaleDown(set, machine) ||
    pools.some((pool) => maxSurgeOf(pool) === 0);
  if (!mayWork || isException || machine.departure.state === 'Wiping') {
    return undefined;
  }
  const ready = others.filter(
    (other) => pools.some(({ id }) => id === other.setId) && takesPods(other),
  ).length;
  const floor = floorOfPools(pools);
  return ready < floor
    ? `${counted(ready, 'other worker is', 'other workers are')} ready, and ${floor} must be`
    : undefined;
}

const takesPods = (machine: MachineView): boolean =>
  isReadyWorker(machine) &&
  (!isDepartureUnderWay(machine.departure) || machine.departure.state === 'Waiting');

/** A person names a worker in the command that shrinks its pool, or by dropping it from the template's list. */
function isNamedForScaleDown(
  { sourceKind, unselectedIds, turnover }: MachineSetView,
  { hostname, departure }: MachineView,
): boolean {
  return (
    (turnover?.first?.includes(hostname) === true && turnover.standIns?.includes(hostname) !== true) ||
    (sourceKind === 'machines' && unselectedIds === undefined) ||
    (isDepartureUnderWay(departure) && departure.reason === 'Autoscaler')
  );
}

/** The pools that count together with this one, which is among them. */
function poolsSwappedWith({ sets }: ClusterSnapshot, set: MachineSetView): readonly MachineSetView[] {
  const successors = sets.flatMap(({ turnover }) => Object.keys(turnover?.swap?.successors ?? {}));
  const swapped = sets.filter(
    ({ name, turnover }) => turnover?.swap !== undefined || successors.includes(name),
  );
  return swapped.includes(set) ? swapped : [set];
}

function floorOfPools(pools: readonly MachineSetView[]): number {
  const baselines = new Map(
    pools.flatMap(({ turnover }) => Object.entries(turnover?.swap?.successors ?? {})),
  );
  const sizeBefore = ({ name, replicas, turnover }: MachineSetView): number =>
    (baselines.get(name) ?? replicas) + (turnover?.swap?.leaving ?? 0);
  const sum = (sizeOf: (pool: MachineSetView) => number): number =>
    pools.reduce((total, pool) => total + sizeOf(pool), 0);
  return Math.min(
    sum(sizeBefore),
    sum(({ replicas }) => replicas),
  );
}
