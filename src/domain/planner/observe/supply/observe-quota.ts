/** What the tenant's quotas allow a pool to do now. */
import {
  countsPredecessor,
  NO_PREDECESSORS,
  quotasOf,
  roomIn,
  surgeAllowance,
  type MachineQuota,
  type Predecessors,
} from '../../../quota/machine-quotas';
import type {
  ClusterSnapshot,
  MachineRequestView,
  MachineSetView,
  MachineView,
} from '../../model/cluster-snapshot';
import { countReady, isBeingReplaced, maxSurgeOf, poolRequests, poolsGivingWayTo } from './observe-turnover';
import { isDepartureUnderWay } from '../../../machines/departure';
import { whyNeeded } from '../health/needed-machines';

const poolQuotas = ({ quotas = [] }: ClusterSnapshot, { role, supply }: MachineSetView): MachineQuota[] =>
  role === 'worker' ? quotasOf(quotas, supply?.offeredClass) : [];

/** A worker that is being replaced waits again if its successor is lost. */
function awaitingSuccessor(snapshot: ClusterSnapshot, set: MachineSetView): MachineRequestView[] {
  return snapshot.machines
    .filter((m) => m.setId === set.id && isDepartureUnderWay(m.departure) && isBeingReplaced(snapshot, m))
    .filter((m) => whyNeeded(snapshot, m) !== undefined)
    .flatMap(({ requestId }) => snapshot.requests.filter(({ id }) => id === requestId));
}

function predecessorsOf(snapshot: ClusterSnapshot, set: MachineSetView): Predecessors {
  const pools = poolsGivingWayTo(snapshot, set);
  const old = [...poolRequests(snapshot, set).old, ...awaitingSuccessor(snapshot, set)];
  const waiting = [...old, ...pools.flatMap((pool) => poolRequests(snapshot, pool).surplus)];
  const wanted = set.supply?.offeredClass;
  return {
    exist: old.length + pools.length > 0,
    shareClass: wanted !== undefined && waiting.some(({ offeredClass }) => offeredClass === wanted),
  };
}

/** The old workers for which a pool may use the allowance for surge. */
export const surgeFor = (snapshot: ClusterSnapshot, set: MachineSetView): Predecessors =>
  maxSurgeOf(set) === 0 ? NO_PREDECESSORS : predecessorsOf(snapshot, set);

/** Finds a quota that allows the pool no further worker. */
export function findFullQuota(snapshot: ClusterSnapshot, set: MachineSetView): MachineQuota | undefined {
  const surge = surgeFor(snapshot, set);
  return poolQuotas(snapshot, set).find((quota) => roomIn(quota, surge) === 0);
}

/** With `maxSurge: 0` an old worker leaves before its successor exists, but only if the quotas then allow one. */
export function mayRemoveFirst(snapshot: ClusterSnapshot, set: MachineSetView): boolean {
  if (maxSurgeOf(set) > 0) {
    return false;
  }
  const isRequested = poolRequests(snapshot, set).current.length > countReady(snapshot, set);
  const predecessors = predecessorsOf(snapshot, set);
  const hasRoomThen = (quota: MachineQuota): boolean =>
    quota.held - (countsPredecessor(quota, predecessors) ? 1 : 0) < quota.limit;
  return isRequested || poolQuotas(snapshot, set).every(hasRoomThen);
}

/**
 * How many more machines a worker's quotas allow, with their allowance. It is negative beyond that. Only the quotas
 * count that repaired workers still use, in any cluster of the tenant.
 */
export function roomBesideRepaired(
  { quotas = [], requests }: ClusterSnapshot,
  { requestId }: MachineView,
): number {
  const request = requests.find(({ id }) => id === requestId);
  const counting = quotasOf(quotas, request?.offeredClass).filter(({ repaired = 0 }) => repaired > 0);
  return Math.min(...counting.map((quota) => quota.limit + surgeAllowance(quota) - quota.held));
}
