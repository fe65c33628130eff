/** Turns a cluster's machine requests into the planner's views. */
import { isDeepStrictEqual } from 'node:util';
import type { ClusterSpec } from '../../domain/clusters/cluster-spec';
import { isExposed } from '../../domain/konnectivity/conversion';
import { Conversion } from '../../domain/planner/model/stored/nodes';
import { Turnover } from '../../domain/clusters/turnover';
import { Departure } from '../../domain/machines/departure';
import type { MachineRequestView, SetSupply } from '../../domain/planner/model/cluster-snapshot';
import { StoredMove } from '../../domain/planner/model/move-view';
import { evaluateHeartbeat } from '../../domain/providers/evaluate-heartbeat';
import type { MarkRow } from '../../reconcile/cluster/cluster-rows';
import { endDecisionOf } from './end-decision';
import { given, readNullable } from './json-columns';
import type { ClusterRecords } from './read-cluster-records';
import { isCapacityError } from '../../domain/providers/capacity-error';
import type { MachineShape } from '../../domain/sizes/size-tiers';
import type { RequestPhase } from '../../domain/providers/request-phases';

type SetRecord = ClusterRecords['sets'][number];
type RequestRecord = ClusterRecords['requests'][number];
type Placement = Pick<MachineRequestView, 'moveSide' | 'placement' | 'isAtLostSite'>;

const UNMOVED: Placement = { moveSide: 'none', placement: 'current' };

export function requestsOf(
  records: ClusterRecords,
  supplies: ReadonlyMap<string, SetSupply>,
  marks: readonly MarkRow[],
  /** A resize has halted, so no control-plane machine is replaced for its size. */
  keepsSize: boolean,
): MachineRequestView[] {
  const { cluster, sets, requestSets, requests, providers } = records;
  const now = new Date();
  const isMoving = readNullable(cluster, 'move', StoredMove)?.state === 'running';
  const setOfRequestSet = new Map(requestSets.map((rs) => [rs.id, rs.machineSetId]));
  return requests.map((r) => {
    const setId = setOfRequestSet.get(r.requestSetId) ?? '';
    const end = marks.find(({ kind, machineId }) => kind === 'end' && machineId === r.id);
    const set = sets.find(({ id }) => id === setId);
    const provider = providers.find(({ id }) => id === r.providerId);
    const seenAt = provider?.lastHeartbeatAt ?? null;
    const isManaged = set?.sourceKind === 'managed';
    const placement = isManaged ? placementOf(records, r) : UNMOVED;
    const mustMove = isMoving && placement.moveSide === 'source' && !isProtectedBy(marks, r.id);
    const isReshaped = isOutdated(set, supplies, r) && !(keepsSize && isManaged);
    const { shape, talosVersion } = r.spec as { shape?: MachineShape; talosVersion?: string };
    return {
      talosVersion,
      ...requestOf(r, setId, mustMove || isReshaped),
      ...(isReshaped && isManaged && { formerShape: shape }),
      ...placement,
      className: storedClassOf(set, r) ?? supplies.get(setId)?.className,
      providerHealth: evaluateHeartbeat(seenAt, now),
      ...given('providerSeenAt', seenAt),
      ...diskKeepingOf(provider),
      ...endDecisionOf(r, end, cluster.tenantId),
    };
  });
}

const diskKeepingOf = (
  provider: ClusterRecords['providers'][number] | undefined,
): Pick<MachineRequestView, 'keepsNoDisks'> =>
  provider?.supportsPower === true ? {} : { keepsNoDisks: true };

export const isProtectedBy = (marks: readonly MarkRow[], id: string | undefined): boolean =>
  marks.some(({ kind, machineId }) => machineId === id && (kind === 'lock' || kind === 'keep'));

/** How the provider of a managed control plane's machine relates to the cluster's move and placement. */
function placementOf(
  { cluster, requestSets, providers }: ClusterRecords,
  { id: requestId, providerId, requestSetId }: RequestRecord,
): Placement {
  const move = readNullable(cluster, 'move', StoredMove);
  const isLost = providers.some(({ id, loss }) => id === providerId && Boolean(loss));
  const isPlacedThere = requestSets.some((set) => set.id === requestSetId && set.providerId === providerId);
  const isConverted = move?.converts !== true || !hasExposedMachine(cluster, requestId);
  const side = move?.providerId === providerId && isConverted ? 'target' : 'source';
  return {
    moveSide: move === undefined ? 'none' : side,
    placement: isPlacedThere ? 'current' : 'former',
    ...(isLost && { isAtLostSite: true }),
  };
}

function hasExposedMachine(cluster: ClusterRecords['cluster'], requestId: string): boolean {
  const conversion = readNullable(cluster, 'conversion', Conversion);
  return conversion === undefined
    ? isExposed({ ...cluster, spec: cluster.spec as unknown as ClusterSpec })
    : conversion.exposedRequestIds.includes(requestId);
}

/** Whether a set now asks for different machines. Only a managed control plane's size change reliably means that. */
export function wasReshaped(
  set: SetRecord | undefined,
  supplies: ReadonlyMap<string, SetSupply>,
  shape: unknown,
): boolean {
  const wanted = set?.sourceKind === 'managed' ? supplies.get(set.id)?.shape : undefined;
  return wanted !== undefined && !isDeepStrictEqual(shape, wanted);
}

const storedClassOf = (set: SetRecord | undefined, { spec }: RequestRecord): string | undefined =>
  (spec as { className?: string }).className ?? readNullable(set, 'turnover', Turnover)?.formerClass;

/** A worker is outdated only by the name of its class, which a sync alone changes. */
function isOutdated(
  set: SetRecord | undefined,
  supplies: ReadonlyMap<string, SetSupply>,
  request: RequestRecord,
): boolean {
  const { shape } = request.spec as { shape?: unknown };
  const className = storedClassOf(set, request);
  const wanted = set?.role === 'worker' ? supplies.get(set.id)?.className : undefined;
  return wanted === undefined ? wasReshaped(set, supplies, shape) : (className ?? wanted) !== wanted;
}

function requestOf(
  r: RequestRecord,
  setId: string,
  outdated: boolean,
): Omit<MachineRequestView, keyof Placement> {
  const { message: lastError, code } = (r.lastError ?? {}) as { message?: string; code?: string };
  return {
    id: r.id,
    name: r.name,
    setId,
    phase: r.phase as RequestPhase,
    createdAt: r.createdAt,
    neverClaimed: r.fencingToken === 0n,
    givenUp: r.phase === 'Failed' && r.nextAttemptAt === null,
    outdated,
    ...given('firstClaimedAt', r.firstClaimedAt),
    ...given('machineId', r.machineId),
    ...given('offeredClass', r.offeredClass),
    ...given('deprovisionRequestedAt', r.deprovisionRequestedAt),
    ...given('storedDeparture', readNullable(r, 'departure', Departure)),
    ...(r.onlyIfStopped && r.phase !== 'Deprovisioned' && { onlyIfStopped: true }),
    ...given('gateOpenedAt', r.gateOpenedAt),
    ...(r.gateReason === 'DisksKept' && { keepsLocalVolumes: true }),
    ...(lastError !== undefined && { lastError }),
    ...(isCapacityError(code) && { lacksCapacity: true }),
  };
}
