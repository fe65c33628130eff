/**
 * Chooses the workers whose removal begins now. Old workers leave as new ones become ready, and others at the pace of
 * their pool's `deleteStrategy`. Those that hold data leave one at a time.
 */
import type { DepartureReason } from '../../machines/departure';
import type { MachineQuota } from '../../quota/machine-quotas';
import { counted } from '../../shared/counted';
import { describeSet } from '../../shared/display-labels';
import { beginDeparture } from '../disruption/departure-transitions';
import type { Contribution } from '../model/cluster-plan';
import {
  machinesByRequest,
  unnamedWorkers,
  type ClusterSnapshot,
  type MachineRequestView,
  type MachineSetView,
  type MachineView,
} from '../model/cluster-snapshot';
import { hasDataDisks, holdsData } from '../observe/supply/observe-data-disks';
import { findFullQuota, mayRemoveFirst } from '../observe/supply/observe-quota';
import { step, type ClusterStep } from '../model/cluster-step';
import { whyNeeded } from '../observe/health/needed-machines';
import { isNodeDown } from '../observe/health/observe-node';
import { isBeingRemoved, surplusReasonOf } from '../observe/supply/read-departure';
import {
  countQueued,
  countReady,
  isDispensable,
  isEmptying,
  maxSurgeOf,
  neededStandIns,
  observeSwap,
  poolRequests,
  waitingUnnamedWorkers,
} from '../observe/supply/observe-turnover';
import { awaitClaims } from './await-claims';
import type { Wait } from '../model/wait';

/** How many requests a pool should have now, with the old ones. */
export function wantedWorkers(snapshot: ClusterSnapshot, set: MachineSetView): number {
  const { old, standIns } = poolRequests(snapshot, set);
  if (shrinksToo(snapshot, set)) {
    return old.length + set.replicas;
  }
  // An old machine uses its capacity until it is destroyed. A deletion that waits for a person holds nothing up.
  const machines = machinesByRequest(snapshot);
  const leaving = snapshot.requests
    .filter((r) => r.setId === set.id && isBeingRemoved(r) && r.undecided === undefined)
    .filter((r) => machines.get(r.id)?.departure.state !== 'Stranded')
    .filter((r) => r.outdated || machines.get(r.id)?.replacementAsked !== undefined);
  const size = set.replicas + standIns.filter((request) => old.includes(request)).length;
  return size + Math.min(old.length, maxSurgeOf(set) - leaving.length);
}

/** Fewer and larger workers replace the old ones. All new ones then join first, because none stands for just one old one. */
const shrinksToo = (snapshot: ClusterSnapshot, set: MachineSetView): boolean =>
  poolRequests(snapshot, set).old.length > set.replicas && maxSurgeOf(set) > 0;

export function planRequestRemoval(snapshot: ClusterSnapshot, set: MachineSetView): Contribution {
  const { old, surplus } = poolRequests(snapshot, set);
  if (old.length + surplus.length === 0) {
    return {
      steps: [],
      waiting: neededStandIns(snapshot, set).map(({ name }) => ({ on: name, cause: 'StandIn' })),
    };
  }
  const machines = machinesByRequest(snapshot);
  const emptying = snapshot.requests.filter(
    (r) => r.setId === set.id && isBeingRemoved(r) && isEmptying(snapshot, machines.get(r.id)),
  ).length;
  const queue = surplus.length > 0 ? surplus : old;
  const forced = old.filter(({ id }) => machines.get(id)?.drainSkipAsked !== undefined);
  const urgent =
    forced.length > 0 ? forced : queue.filter(({ id }) => leavesAtOnce(snapshot, machines.get(id)));
  const { count, waiting } =
    surplus.length > 0 ? paceRemoval(snapshot, set, emptying) : paceOldWorkers(snapshot, set, emptying);
  const remove = (request: MachineRequestView): ClusterStep => {
    const machine = machines.get(request.id);
    const { reason, because } = whyLeaves(set, old.includes(request) ? 0 : surplus.length, machine);
    return step('RequestDeprovision', request.name, because, {
      requestId: request.id,
      ...(machine && { transition: beginDeparture(snapshot, machine, reason) }),
    });
  };
  if (urgent.length > 0) {
    return { steps: urgent.map(remove), waiting: [] };
  }
  const next = queue.slice(0, count);
  const hasChoice = surplus.length > 0 ? set.replicas > 0 : old.length > next.length;
  const chosen = hasChoice ? next.flatMap(({ id }) => machines.get(id) ?? []) : [];
  return awaitClaims(snapshot, set, chosen) ?? { steps: next.map(remove), waiting };
}

/** No pace applies to a worker that runs nothing, or whose removal a person has forced. */
const leavesAtOnce = (snapshot: ClusterSnapshot, machine: MachineView | undefined): boolean =>
  isDispensable(machine) ||
  machine?.drainSkipAsked !== undefined ||
  (machine?.replacementAsked !== undefined && isNodeDown(snapshot, machine));

function whyLeaves(
  set: MachineSetView,
  surplus: number,
  machine: MachineView | undefined,
): { readonly reason: DepartureReason; readonly because: string } {
  const pool = describeSet(set.name);
  if (surplus > 0) {
    const because = `${pool} has ${counted(surplus, 'machine')} more than the desired ${set.replicas}`;
    return { reason: surplusReasonOf(set), because };
  }
  return machine?.replacementAsked === undefined
    ? { reason: 'Roll', because: `${pool} has another machine class now` }
    : { reason: 'Replacement', because: 'its replacement was requested' };
}

/** Of the workers that a set no longer lists, those whose removal has begun or begins now. */
export function chooseUnnamed(
  snapshot: ClusterSnapshot,
  set: MachineSetView,
): { readonly machines: readonly MachineView[] } & Contribution {
  const all = unnamedWorkers(snapshot, set);
  const queue = waitingUnnamedWorkers(snapshot, set).filter(
    (machine) => !leavesAtOnce(snapshot, machine) && isEmptying(snapshot, machine),
  );
  const begun = all.filter((machine) => !queue.includes(machine));
  if (queue.length === 0) {
    return { machines: begun, steps: [], waiting: [] };
  }
  const emptying = begun.filter((machine) => isEmptying(snapshot, machine));
  const { count, waiting } = paceRemoval(snapshot, set, emptying.length);
  const holder = [...emptying, ...queue].find((machine) => holdsData(snapshot, machine));
  const next = queue.filter((machine) => machine === holder || !holdsData(snapshot, machine)).slice(0, count);
  const selectsByLabel = snapshot.cluster.spec.workers.some(
    ({ name, source }) => name === set.name && source.kind === 'class',
  );
  const listing = awaitClaims(snapshot, set, selectsByLabel && set.replicas > 0 ? next : []);
  return listing ? { machines: begun, ...listing } : { machines: [...begun, ...next], steps: [], waiting };
}

interface Pace extends Pick<Contribution, 'waiting'> {
  /** How many workers may begin to leave. */
  readonly count: number;
}

function paceRemoval(snapshot: ClusterSnapshot, set: MachineSetView, emptying: number): Pace {
  const parallelism = hasDataDisks(snapshot, set) ? 1 : (set.turnover?.parallelism ?? 1);
  const free = Math.max(0, parallelism - emptying);
  const { awaited, credit: earned } = observeSwap(snapshot);
  if (set.turnover?.swap === undefined || awaited.length === 0) {
    return { count: free, waiting: [] };
  }
  const removesFirst = awaited.some((pool) => mayRemoveFirst(snapshot, pool));
  const credit = makesRoom(snapshot, set, awaited) ? Math.max(1, earned) : earned + (removesFirst ? 1 : 0);
  const count = firstToGiveWay(snapshot) === set ? Math.min(free, Math.max(0, credit)) : 0;
  const pools = awaited.map(({ name }) => name);
  const hasSurge = awaited.every((pool) => maxSurgeOf(pool) > 0);
  return {
    count,
    waiting: credit > 0 ? [] : [{ on: describeSet(set.name), cause: 'NewPool', pools, hasSurge }],
  };
}

/** A swap that began during a roll can fill the quota with old workers. One that the pools do not need then leaves first. */
function makesRoom(
  snapshot: ClusterSnapshot,
  set: MachineSetView,
  awaited: readonly MachineSetView[],
): boolean {
  const [next] = poolRequests(snapshot, set).surplus;
  const isFreed = (quota: MachineQuota | undefined): boolean =>
    quota !== undefined && (quota.className === undefined || quota.className === next?.offeredClass);
  const isBlocked = (pool: MachineSetView): boolean =>
    maxSurgeOf(pool) > 0 &&
    isFreed(findFullQuota(snapshot, pool)) &&
    poolRequests(snapshot, pool).current.length === countReady(snapshot, pool);
  const machine = next && machinesByRequest(snapshot).get(next.id);
  return (
    machine !== undefined &&
    awaited.every(isBlocked) &&
    !snapshot.requests.some(isBeingRemoved) &&
    whyNeeded(snapshot, machine) === undefined
  );
}

/** One pool at a time spends the credit, so that two cannot both count on the same new worker. */
const firstToGiveWay = (snapshot: ClusterSnapshot): MachineSetView | undefined =>
  snapshot.sets.find((set) => set.turnover?.swap !== undefined && countQueued(snapshot, set) > 0);

/** In a pool that gives way to another, a worker whose replacement was requested also waits for that pool's workers. */
function paceOldWorkers(snapshot: ClusterSnapshot, set: MachineSetView, emptying: number): Pace {
  const roll = paceRoll(snapshot, set, emptying);
  const givesWay =
    set.turnover?.swap !== undefined && poolRequests(snapshot, set).old.every(({ outdated }) => !outdated);
  const swap = givesWay ? paceRemoval(snapshot, set, emptying) : roll;
  return swap.count < roll.count ? swap : roll;
}

function paceRoll(snapshot: ClusterSnapshot, set: MachineSetView, emptying: number): Pace {
  const { old } = poolRequests(snapshot, set);
  const ready = countReady(snapshot, set);
  const maxSurge = maxSurgeOf(set);
  const spare =
    shrinksToo(snapshot, set) && ready < set.replicas
      ? 0
      : ready + old.length - set.replicas + (mayRemoveFirst(snapshot, set) ? 1 : 0);
  const parallelism = hasDataDisks(snapshot, set) ? 1 : Math.max(1, maxSurge);
  const count = Math.max(0, Math.min(spare, parallelism - emptying));
  const wait: Wait = {
    on: describeSet(set.name),
    cause: 'NewWorkers',
    count: old.length,
    areOutdated: old.every(({ outdated }) => outdated),
    hasSurge: maxSurge > 0,
  };
  return { count, waiting: spare > 0 ? [] : [wait] };
}
