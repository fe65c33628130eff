/** A cluster's autoscaled pools as cluster-autoscaler sees them: node groups with limits, a target and instances. */
import { providerIdOf } from '../../autoscaling/autoscaler-identity';
import { DomainError } from '../../shared/errors';
import type { GrowthLimit } from '../model/autoscaling-view';
import {
  machinesByRequest,
  type ClusterSnapshot,
  type MachineRequestView,
  type MachineSetView,
  type MachineView,
} from '../model/cluster-snapshot';
import { nodeNameOf } from '../../machines/reported-names';
import { dataDiskDepartures, hasDataDisks } from '../observe/supply/observe-data-disks';
import { countQueued, poolRequests, poolsGivingWayTo } from '../observe/supply/observe-turnover';
import { whyHeld } from './protect-machine';
import { doChecksAllowShrinking } from './check-before-shrinking';
import { activeMachines } from '../observe/supply/member-machines';
import { isBeingRemoved } from '../observe/supply/read-departure';

/** How many more machines a tenant may have. */
export interface Headroom {
  readonly isSuspended: boolean;
  readonly machines: number;
  /** By offered class. `isAvailable` is false if the class may supply no new machines. */
  readonly classes: ReadonlyMap<string, { readonly machines: number; readonly isAvailable: boolean }>;
}

export interface Instance {
  readonly id: string;
  readonly state: 'creating' | 'running' | 'deleting';
  /** Absent while the target includes a machine that has not been requested yet. */
  readonly request?: MachineRequestView;
  readonly machine?: MachineView | undefined;
  /** The autoscaler cancels an instance with a failure, and tries another pool. */
  readonly failure?: GrowthLimit | undefined;
}

export interface NodeGroup {
  readonly set: MachineSetView;
  readonly minSize: number;
  /** Why the pool may not go below `minSize`. */
  readonly floor: string;
  readonly maxSize: number;
  /** Why the pool may neither grow nor shrink now. */
  readonly hold: string | undefined;
  /** What keeps `maxSize` below the template's maximum. */
  readonly cap: GrowthLimit | undefined;
  readonly instances: readonly Instance[];
}

export function listNodeGroups(snapshot: ClusterSnapshot, headroom: Headroom): NodeGroup[] {
  const clusterHold = whyHeld(snapshot);
  return snapshot.sets.flatMap((set): NodeGroup[] => {
    const { autoscale, replicas } = set;
    if (autoscale === undefined) {
      return [];
    }
    const stop = whyCannotRegrow(set, headroom);
    const hold = clusterHold ?? stop?.message;
    const isHeld = hold !== undefined;
    const { room, cap } = roomFor(set, headroom);
    // With both limits at the target, the autoscaler drains no Node and asks for none.
    const [least, floor] = findFloor(snapshot, set, autoscale.min);
    const minSize = isHeld ? replicas : least;
    const maxSize =
      isHeld || startsUnasked(snapshot, set)
        ? replicas
        : Math.min(autoscale.max, replicas + Math.max(0, room));
    const instances = listInstances(snapshot, set, replicas - minSize);
    const limit = stop ?? (replicas + Math.max(0, room) < autoscale.max ? cap : undefined);
    return [
      { set, minSize, floor, maxSize, hold, cap: clusterHold === undefined ? limit : undefined, instances },
    ];
  });
}

type Floor = readonly [size: number, why: string];

function findFloor(snapshot: ClusterSnapshot, set: MachineSetView, min: number): Floor {
  if (countQueued(snapshot, set) > 0) {
    return [set.replicas, "the pool's workers are being replaced or removed in turn"];
  }
  const floors: Floor[] = [
    [min, 'the pool is at its minimum'],
    [successorsNeeded(snapshot, set), 'the pool takes over from another one'],
    [dataDisksNeeded(snapshot, set), 'workers with data disks leave one at a time, after the health checks'],
  ];
  return floors.reduce((highest, next) => (next[0] > highest[0] ? next : highest));
}

/** A pool that the autoscaler emptied would no longer be waited for, and the old workers would leave without a successor. */
const successorsNeeded = (snapshot: ClusterSnapshot, set: MachineSetView): number =>
  poolsGivingWayTo(snapshot, set).length > 0 ? Math.min(1, set.replicas) : 0;

/** Machines with data disks leave one at a time and after the health checks, which must hold the autoscaler's drain too. */
function dataDisksNeeded(snapshot: ClusterSnapshot, set: MachineSetView): number {
  if (!hasDataDisks(snapshot, set)) {
    return 0;
  }
  const staying = activeMachines(snapshot).filter(({ setId }) => setId === set.id).length;
  const mayLoseOne = dataDiskDepartures(snapshot).length === 0 && doChecksAllowShrinking(snapshot);
  return Math.min(set.replicas, staying) - (mayLoseOne ? 1 : 0);
}

/** A machine that has not started within this time no longer keeps its pool from growing. */
const START_MS = 10 * 60_000;

/**
 * Whether machines are starting that the autoscaler did not ask for: at the pool's creation, in a repair or after a change
 * of class. cluster-autoscaler 1.36 does not count those, and would add more for the same pods.
 */
function startsUnasked(snapshot: ClusterSnapshot, set: MachineSetView): boolean {
  const machines = machinesByRequest(snapshot);
  const { old, current } = poolRequests(snapshot, set);
  const starting = current.filter(
    ({ id, createdAt, phase }) =>
      machines.get(id)?.history.healthyAt === undefined &&
      phase !== 'Failed' &&
      snapshot.now.getTime() - createdAt.getTime() < START_MS,
  );
  const isRepair = ({ id }: MachineRequestView): boolean =>
    snapshot.remediations.some(({ replacementRequestId }) => replacementRequestId === id);
  return (
    starting.length > 0 &&
    (old.length > 0 || set.replicas <= (set.autoscale?.min ?? 0) || starting.some(isRepair))
  );
}

export function findGroup(groups: readonly NodeGroup[], name: string): NodeGroup {
  const group = groups.find(({ set }) => set.name === name);
  if (group === undefined) {
    const message = `the cluster has no autoscaled pool ${JSON.stringify(name.slice(0, 80))}`;
    throw new DomainError('not-found', 'POOL_NOT_FOUND', message);
  }
  return group;
}

const limitOf = ({ name }: MachineSetView, reason: GrowthLimit['reason'], why: string): GrowthLimit => ({
  reason,
  message: `pool ${name} cannot grow: ${why}`,
});

/** A pool that could not get a worker back gives up none, or one quiet night would leave it at its minimum. */
function whyCannotRegrow(
  { name, supply }: MachineSetView,
  { isSuspended, classes }: Headroom,
): GrowthLimit | undefined {
  const stop = (reason: GrowthLimit['reason'], why: string): GrowthLimit => ({
    reason,
    message: `pool ${name} keeps its size: ${why}`,
  });
  if (isSuspended) {
    return stop('TenantSuspended', 'the tenant is suspended');
  }
  const offer = supply?.offeredClass === undefined ? undefined : classes.get(supply.offeredClass);
  return supply === undefined || offer?.isAvailable === false
    ? stop('NoCapacity', 'its machine class cannot supply new machines now')
    : undefined;
}

function roomFor(set: MachineSetView, { machines, classes }: Headroom): { room: number; cap: GrowthLimit } {
  const className = set.supply?.offeredClass;
  const offer = className === undefined ? undefined : classes.get(className);
  const [room, quota] =
    offer !== undefined && offer.machines <= machines
      ? [offer.machines, `machines of class ${className}`]
      : [machines, 'machines'];
  return { room, cap: limitOf(set, 'QuotaExceeded', `the tenant's quota of ${quota} is used up`) };
}

/**
 * Lists one instance for each machine of the target, and those that are leaving. If the autoscaler finds too few, or
 * cannot cancel a failed one, it tries to correct the target, and the refusal stops its work on all pools. So only
 * `spare` instances report their failure.
 */
function listInstances(snapshot: ClusterSnapshot, set: MachineSetView, spare: number): Instance[] {
  const machines = machinesByRequest(snapshot);
  const requests = snapshot.requests.filter(({ setId }) => setId === set.id);
  const alive = requests.filter((request) => !isBeingRemoved(request));
  const failed = alive.filter((r) => !machines.has(r.id) && (r.lacksCapacity ?? r.givenUp)).slice(0, spare);
  const foreignIds = new Map(Object.entries(snapshot.cluster.poolNodes?.foreignIds ?? {}));
  const requested = requests.map((request): Instance => {
    const machine = machines.get(request.id);
    const hasStarted = machine?.history.healthyAt !== undefined;
    return {
      id: (machine && foreignIds.get(nodeNameOf(machine))) ?? providerIdOf(request.id),
      state: isBeingRemoved(request) ? 'deleting' : hasStarted ? 'running' : 'creating',
      request,
      machine,
      failure: failed.includes(request) ? failureOf(set, request) : undefined,
    };
  });
  const unrequested = Array.from({ length: set.replicas - alive.length }, (_, index): Instance => ({
    id: providerIdOf(`${set.id}/${alive.length + index}`),
    state: 'creating',
  }));
  return [...requested, ...unrequested];
}

/** It never quotes the provider, whose name and messages may be the platform's. */
export const failureOf = (set: MachineSetView, { lacksCapacity }: MachineRequestView): GrowthLimit =>
  lacksCapacity
    ? limitOf(set, 'NoCapacity', 'its machine class has no capacity')
    : limitOf(set, 'ProvisioningFailed', 'the provider did not create a machine');
