/** Finds the workers that must leave a pool, and how many of them the ready new workers make up for. */
import { isDepartureUnderWay, isRevocable } from '../../../machines/departure';
import { oncePer } from '../../../shared/once-per';
import {
  isProtected,
  machinesByRequest,
  unnamedWorkers,
  type ClusterSnapshot,
  type MachineRequestView,
  type MachineSetView,
  type MachineView,
} from '../../model/cluster-snapshot';
import { isMachineReady } from '../health/machine-health';
import { isNodeDown, isWorking, mayRunPods } from '../health/observe-node';
import { aliveRequests } from './observe-requests';
import { scaleDownOrder } from './scale-down-order';
import { DEFAULT_MAX_SURGE } from '../../../clusters/cluster-spec';
import { activeMachines } from './member-machines';
import { isBeingRemoved } from './read-departure';
import type { StandInTerms } from '../../../clusters/turnover';

export const maxSurgeOf = ({ maxSurge = DEFAULT_MAX_SURGE }: MachineSetView): number => maxSurge;

/** Whether the machine has never run pods, or no longer exists, so that its removal takes nothing away. */
export const isDispensable = (machine: MachineView | undefined): boolean =>
  machine === undefined ||
  (machine.facts?.nodeReady !== true &&
    (machine.gone || (machine.history.healthyAt === undefined && !isMachineReady(machine))));

/** Whether a machine whose removal has begun may still run pods. */
export function isEmptying(snapshot: ClusterSnapshot, machine: MachineView | undefined): boolean {
  if (machine === undefined || machine.departure.state === 'Stranded' || !mayRunPods(snapshot, machine)) {
    return false;
  }
  const isDrained = machine.drain?.endedAt !== undefined;
  return machine.facts?.contact === 'configured' || (!isDrained && !isNodeDown(snapshot, machine));
}

/** Whether a request to replace the machine makes it an old worker, which leaves once its successor is ready. */
export const mayAwaitSuccessor = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  machine.role === 'worker' &&
  machine.requestId !== undefined &&
  !isProtected(machine) &&
  (isWorking(snapshot, machine) || hasSpareWorker(snapshot, machine));

/** Once a successor is requested, an outage must not lead to a refusal: that would leave the pool with one worker too many. */
const hasSpareWorker = (snapshot: ClusterSnapshot, { setId }: MachineView): boolean =>
  snapshot.sets.some(({ id, replicas }) => id === setId && aliveRequests(snapshot, id).length > replicas);

export const awaitsSuccessor = (snapshot: ClusterSnapshot, machine: MachineView | undefined): boolean =>
  machine?.replacementAsked !== undefined && mayAwaitSuccessor(snapshot, machine);

/** Lists the workers that a pool keeps beyond its size, one for each protected or locked worker that is not Ready. */
export const neededStandIns = (
  snapshot: ClusterSnapshot,
  set: MachineSetView,
): readonly MachineRequestView[] => poolRequests(snapshot, set).standIns;

/** What the replacement of a failed worker needs to know, so that its pool keeps its stand-ins. */
export function standInTerms(
  snapshot: ClusterSnapshot,
  set: MachineSetView,
  { requestId }: MachineView,
): StandInTerms | undefined {
  const needed = neededStandIns(snapshot, set).filter((request) => !isBeingRemoved(request));
  if (needed.length === 0) {
    return undefined;
  }
  const others = needed.filter(({ id }) => id !== requestId).map(({ name }) => name);
  return { others, isStandIn: others.length < needed.length };
}

/** Lists the protected workers that are down and have a stand-in. */
export const coveredByStandIns = (snapshot: ClusterSnapshot, set: MachineSetView): readonly MachineView[] =>
  protectedAndDown(snapshot, set).slice(0, neededStandIns(snapshot, set).length);

const protectedAndDown = ({ machines }: ClusterSnapshot, { id, turnover }: MachineSetView): MachineView[] =>
  machines.filter(
    (m) =>
      m.setId === id &&
      isProtected(m) &&
      !isReadyWorker(m) &&
      turnover?.standIns?.includes(m.hostname) !== true,
  );

/** Lists the successors that the workers which are down had when they were protected. */
function recordedStandIns(snapshot: ClusterSnapshot, set: MachineSetView): MachineRequestView[] {
  const { standIns = [] } = set.turnover ?? {};
  if (standIns.length === 0) {
    return [];
  }
  const machines = machinesByRequest(snapshot);
  const mayStay = (request: MachineRequestView): boolean => {
    const machine = machines.get(request.id);
    return !isBeingRemoved(request) || (machine !== undefined && isRevocable(machine.departure));
  };
  return snapshot.requests
    .filter((r) => standIns.includes(r.name) && mayStay(r))
    .slice(0, protectedAndDown(snapshot, set).length);
}

/** In a pool that is above its size, old workers stand in for those that are down, and so get successors. */
function oldStandIns(
  snapshot: ClusterSnapshot,
  set: MachineSetView,
  old: readonly MachineRequestView[],
  recorded: readonly MachineRequestView[],
): MachineRequestView[] {
  const down = protectedAndDown(snapshot, set).filter((machine) => isNodeDown(snapshot, machine));
  const uncovered = maxSurgeOf(set) === 0 ? 0 : Math.max(0, down.length - recorded.length);
  return old.filter((request) => !recorded.includes(request)).slice(0, uncovered);
}

/**
 * A surplus worker stands in too, if it has worked or succeeds a stand-in. One that has failed since is repaired like any
 * other. One that a person or the autoscaler chose leaves.
 */
function sparedSurplus(
  snapshot: ClusterSnapshot,
  set: MachineSetView,
  { old, surplus, standIns }: Omit<PoolRequests, 'current'>,
): MachineRequestView[] {
  const machines = machinesByRequest(snapshot);
  const staying = standIns.filter((request) => !old.includes(request));
  const maySpare = ({ id, name }: MachineRequestView): boolean => {
    const machine = machines.get(id);
    const hasWorked =
      machine !== undefined && (isReadyWorker(machine) || machine.history.healthyAt !== undefined);
    const isUseful = staying.length < standIns.length || hasWorked;
    return isUseful && set.turnover?.first?.includes(name) !== true && machine?.drainSkipAsked === undefined;
  };
  const dropsProtected = surplus.flatMap(({ id }) => machines.get(id) ?? []).some(isProtected);
  const uncovered = dropsProtected ? 0 : protectedAndDown(snapshot, set).length - staying.length;
  return surplus.filter(maySpare).reverse().slice(0, uncovered);
}

/** Its Node may be Ready although its Talos API does not answer. */
export const isReadyWorker = (machine: MachineView): boolean =>
  !machine.gone && (machine.facts?.nodeReady === true || isMachineReady(machine));

export interface PoolRequests {
  /** The requests to replace, because of their class or at a user's request, in the order of their removal. */
  readonly old: readonly MachineRequestView[];
  /** The others. A locked or protected machine keeps its class. */
  readonly current: readonly MachineRequestView[];
  /** Those of them that exceed the pool's size, in the order of their removal. */
  readonly surplus: readonly MachineRequestView[];
  /** See `neededStandIns`. They may be old, or leaving. */
  readonly standIns: readonly MachineRequestView[];
}

const requestsByPool = oncePer((snapshot: ClusterSnapshot) => {
  const machines = machinesByRequest(snapshot);
  const isHeld = (machine: MachineView | undefined): boolean =>
    machine?.gone === false && isProtected(machine);
  const ofPool = (set: MachineSetView): PoolRequests => {
    const { id, replicas } = set;
    const alive = aliveRequests(snapshot, id);
    const isOld = (request: MachineRequestView): boolean =>
      (request.outdated && !isHeld(machines.get(request.id))) ||
      awaitsSuccessor(snapshot, machines.get(request.id));
    const old = alive.filter(isOld);
    const current = alive.filter((request) => !isOld(request));
    const recorded = recordedStandIns(snapshot, set);
    if (old.length === 0 && current.length <= replicas) {
      return { old, current, surplus: [], standIns: recorded };
    }
    const order = scaleDownOrder(snapshot);
    const counted = current.filter((request) => !recorded.includes(request));
    const surplus = counted.sort(order).slice(0, Math.max(0, counted.length - replicas));
    const rolled = alive.length > replicas ? oldStandIns(snapshot, set, old, recorded) : [];
    const spared = sparedSurplus(snapshot, set, { old, surplus, standIns: [...recorded, ...rolled] });
    return {
      old: old.sort(order),
      current,
      surplus: surplus.filter((request) => !spared.includes(request)),
      standIns: [...recorded, ...rolled, ...spared],
    };
  };
  return new Map(snapshot.sets.filter(({ role }) => role === 'worker').map((set) => [set.id, ofPool(set)]));
});

const NO_REQUESTS: PoolRequests = { old: [], current: [], surplus: [], standIns: [] };

export const poolRequests = (snapshot: ClusterSnapshot, { id }: MachineSetView): PoolRequests =>
  requestsByPool(snapshot).get(id) ?? NO_REQUESTS;

/** The workers that a set no longer lists, and whose drain or reset has not begun. */
export const waitingUnnamedWorkers = (
  snapshot: ClusterSnapshot,
  set: MachineSetView,
): readonly MachineView[] =>
  unnamedWorkers(snapshot, set).filter(({ departure }) => departure.state === 'Waiting');

type DeparturePhase =
  /** The machine stays, or belongs to the control plane. */
  | 'None'
  /** The worker is old or surplus. Its removal begins once it has a successor, or its pool's pace allows it. */
  | 'Queued'
  | 'UnderWay';

/** `Queued` is not a state of `departure`, because it follows from the whole pool, and is neither stored nor published. */
export function departurePhase(snapshot: ClusterSnapshot, machine: MachineView): DeparturePhase {
  if (isDepartureUnderWay(machine.departure)) {
    return 'UnderWay';
  }
  const { old, surplus } = requestsByPool(snapshot).get(machine.setId) ?? NO_REQUESTS;
  return [...old, ...surplus].some(({ id }) => id === machine.requestId) ? 'Queued' : 'None';
}

/** How many of a pool's workers wait for their turn to leave. */
export function countQueued(snapshot: ClusterSnapshot, set: MachineSetView): number {
  const { old, surplus } = poolRequests(snapshot, set);
  return set.sourceKind === 'machines'
    ? waitingUnnamedWorkers(snapshot, set).length
    : old.length + surplus.length;
}

function readyToStay(snapshot: ClusterSnapshot, set: MachineSetView): readonly MachineView[] {
  const staying = new Set(
    set.sourceKind === 'machines'
      ? set.wantedMachineIds
      : poolRequests(snapshot, set).current.map(({ id }) => id),
  );
  return activeMachines(snapshot).filter(
    (m) => m.setId === set.id && staying.has(m.requestId ?? m.id) && isMachineReady(m),
  );
}

/** Counts the ready workers that are to stay in a pool, and can take the place of old ones. */
export const countReady = (snapshot: ClusterSnapshot, set: MachineSetView): number =>
  readyToStay(snapshot, set).length - lackingVolumes(snapshot, set).length;

/**
 * Lists a pool's ready workers that may lack a volume which a worker that waits for them has. Talos reports such a
 * machine as ready. A volume that has failed on all the old workers too holds nothing up.
 */
export function lackingVolumes(snapshot: ClusterSnapshot, set: MachineSetView): readonly MachineView[] {
  const doubtful = readyToStay(snapshot, set).filter(
    ({ facts }) => (facts?.failedVolumes ?? facts?.volumesUnknown) !== undefined,
  );
  if (doubtful.length === 0) {
    return [];
  }
  const machines = machinesByRequest(snapshot);
  const old = [
    ...poolRequests(snapshot, set).old.flatMap(({ id }) => machines.get(id) ?? []),
    ...poolsGivingWayTo(snapshot, set).flatMap((pool) =>
      snapshot.machines.filter((m) => m.setId === pool.id),
    ),
  ];
  const lacksMore = ({ facts }: MachineView, other: MachineView): boolean =>
    facts?.failedVolumes?.some(
      ({ id }) => other.facts?.failedVolumes?.every((one) => one.id !== id) ?? true,
    ) ?? true;
  return doubtful.filter((machine) => old.some((other) => lacksMore(machine, other)));
}

/** Lists the pools that still have workers which wait for those of `successor`. */
export const poolsGivingWayTo = (snapshot: ClusterSnapshot, successor: MachineSetView): MachineSetView[] =>
  snapshot.sets.filter(
    (set) =>
      Object.hasOwn(set.turnover?.swap?.successors ?? {}, successor.name) && countQueued(snapshot, set) > 0,
  );

export interface SwapProgress {
  /** The new pools that lack ready workers. */
  readonly awaited: readonly MachineSetView[];
  /** How many more old workers the ready new ones make up for. */
  readonly credit: number;
}

/** These leave only as new ones become ready. */
function countReadyOld(snapshot: ClusterSnapshot, set: MachineSetView): number {
  const machines = machinesByRequest(snapshot);
  const old = poolRequests(snapshot, set).old.flatMap(({ id }) => machines.get(id) ?? []);
  return maxSurgeOf(set) === 0 ? 0 : old.filter(isMachineReady).length;
}

/** All pools that give way to others share the new workers. */
export const observeSwap = oncePer((snapshot: ClusterSnapshot): SwapProgress => {
  const swaps = snapshot.sets.flatMap((set) => (set.turnover?.swap ? [{ set, ...set.turnover.swap }] : []));
  const baselines = new Map(swaps.flatMap(({ successors }) => Object.entries(successors)));
  const successors = snapshot.sets
    .filter(({ name }) => baselines.has(name))
    .map((set) => ({ set, ready: countReady(snapshot, set) + countReadyOld(snapshot, set) }));
  const awaited = successors.filter(({ set, ready }) => ready < set.replicas).map(({ set }) => set);
  const gained = successors.reduce((sum, { set, ready }) => sum + ready - (baselines.get(set.name) ?? 0), 0);
  const removed = swaps.reduce(
    (sum, { set, leaving }) => sum + Math.max(0, leaving - countQueued(snapshot, set)),
    0,
  );
  return { awaited, credit: gained - removed };
});

/** Whether a new worker takes this one's place. No `drainTimeout` then overrides a disruption budget. */
export function isBeingReplaced(
  { sets, requests }: ClusterSnapshot,
  { setId, requestId, role, replacementAsked, departure }: MachineView,
): boolean {
  return (
    role === 'worker' &&
    (replacementAsked !== undefined ||
      (isDepartureUnderWay(departure) && departure.reason === 'Roll') ||
      sets.some(({ id, turnover }) => id === setId && turnover?.swap !== undefined) ||
      requests.some(({ id, outdated }) => id === requestId && outdated))
  );
}
