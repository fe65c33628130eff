/** Reads removals from the cluster's records. No other rule may read `deprovisionRequestedAt` or `storedDeparture`. */
import {
  IN_SERVICE,
  isDepartureUnderWay,
  type BegunDeparture,
  type Departure,
  type DepartureReason,
} from '../../../machines/departure';
import { hasOutage } from '../../../machines/machine-outages';
import {
  listedIds,
  requestOf,
  type ClusterSnapshot,
  type ClusterView,
  type MachineRequestView,
  type MachineSetView,
  type MachineView,
} from '../../model/cluster-snapshot';
import { mayHoldClaims } from './observe-claims';

interface Records extends Pick<ClusterSnapshot, 'sets' | 'requests' | 'remediations'> {
  readonly cluster: Pick<ClusterView, 'spec'>;
}

type Machine = Omit<MachineView, 'departure'>;

/** When a request's removal began. A request of either role has this time, even if it has no machine. */
export const removalBeganAt = (request: MachineRequestView | undefined): Date | undefined =>
  request?.deprovisionRequestedAt;

export const isBeingRemoved = (request: MachineRequestView | undefined): boolean =>
  removalBeganAt(request) !== undefined;

/** When the removal of a machine of either role was recorded. A listed worker has no record, so use its `departure`. */
export const removalRecordedAt = (
  records: Pick<Records, 'requests'>,
  { requestId, removal }: Machine,
): Date | undefined => removalBeganAt(requestOf(records, requestId)) ?? removal?.requestedAt;

/** The reason that was stored for a request's removal. Unlike that of a `departure`, it is never inferred. */
export const storedReasonOf = ({
  storedDeparture = IN_SERVICE,
}: MachineRequestView): DepartureReason | undefined =>
  isDepartureUnderWay(storedDeparture) ? storedDeparture.reason : undefined;

export function readDeparture(records: Records, machine: Machine): Departure {
  const set = records.sets.find(({ id }) => id === machine.setId);
  if (set?.role !== 'worker') {
    return IN_SERVICE;
  }
  if (set.sourceKind === 'machines') {
    return readListed(records, set, machine);
  }
  const request = requestOf(records, machine.requestId);
  const stored = request?.storedDeparture ?? IN_SERVICE;
  if (request?.deprovisionRequestedAt === undefined) {
    return isDepartureUnderWay(stored) ? IN_SERVICE : stored;
  }
  // Some writers set only `deprovisionRequestedAt`, and releases up to 0.6.0 never stored a state.
  const departure = isDepartureUnderWay(stored) ? stored : infer(records, set, request, machine);
  return wasReset(machine) || request.gateOpenedAt !== undefined
    ? { ...departure, state: 'Wiping' }
    : departure;
}

const wasReset = ({ resetSentAt, resetAttempts }: Machine): boolean =>
  (resetSentAt ?? resetAttempts) !== undefined;

/** Why a pool has more workers than it wants. */
export const surplusReasonOf = ({ turnover }: MachineSetView): DepartureReason =>
  turnover?.swap === undefined ? 'ScaleDown' : 'Roll';

/** A worker without a machine request leaves for as long as its pool does not list it. */
function readListed(records: Records, set: MachineSetView, machine: Machine): Departure {
  if (listedIds(set).has(machine.id)) {
    return IN_SERVICE;
  }
  const isHeld = machine.drain?.blockedAt !== undefined && mayHoldClaims(records, machine);
  return {
    state: listedStateOf(machine, isHeld),
    reason: surplusReasonOf(set),
    isHeld,
    overridesProtection: true,
  };
}

function listedStateOf(machine: Machine, isHeld: boolean): BegunDeparture['state'] {
  if (wasReset(machine)) {
    return 'Wiping';
  }
  if (machine.drain === undefined) {
    return 'Waiting';
  }
  return isHeld && isDownWithDisks(machine) ? 'Stranded' : 'Draining';
}

/** A budget may let the pods of a Node that is not Ready go, so the end of such a drain counts like a confirmed outage. */
function isDownWithDisks(machine: Machine): boolean {
  const { facts, gone, drain, drainSkipAsked } = machine;
  const isGivenUp = gone || facts?.contact === 'maintenance' || drainSkipAsked !== undefined;
  return (
    !isGivenUp && facts?.nodeReady !== true && (hasOutage(machine, 'node') || drain?.endedAt !== undefined)
  );
}

function infer(
  records: Records,
  set: MachineSetView,
  request: MachineRequestView,
  machine: Machine,
): BegunDeparture {
  const { drain, hasDataDisk, history } = machine;
  const reason = inferReason(records, set, request, machine);
  const isDraining =
    drain !== undefined && drain.startedAt >= (request.deprovisionRequestedAt ?? request.createdAt);
  const awaitsChecks =
    !isDraining && reason !== 'Repair' && Boolean(records.cluster.spec.healthChecks?.length);
  const hasSuccessor = reason === 'Repair' || reason === 'Replacement' || request.outdated;
  return {
    state: isDraining ? 'Draining' : 'Waiting',
    reason,
    isHeld: awaitsChecks && hasDataDisk === true && history.healthyAt !== undefined,
    overridesProtection: !hasSuccessor,
  };
}

function inferReason(
  { remediations }: Records,
  set: MachineSetView,
  { id, outdated }: MachineRequestView,
  { replacementAsked }: Machine,
): DepartureReason {
  if (remediations.some(({ requestId }) => requestId === id)) {
    return 'Repair';
  }
  if (replacementAsked !== undefined) {
    return 'Replacement';
  }
  if (outdated) {
    return 'Roll';
  }
  return set.autoscale === undefined ? surplusReasonOf(set) : 'Autoscaler';
}
