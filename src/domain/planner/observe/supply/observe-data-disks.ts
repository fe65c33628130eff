/**
 * Finds the leaving workers that hold data. They may hold replicas of the same data, also across pools, so the
 * working ones take turns.
 */
import { oncePer } from '../../../shared/once-per';
import { holdsClaim, type MachineStorage } from '../../../storage/local-volumes';
import {
  requestOf,
  type ClusterSnapshot,
  type MachineSetView,
  type MachineView,
} from '../../model/cluster-snapshot';
import { isNodeDown, mayRunPods } from '../health/observe-node';
import { mayHoldClaims } from './observe-claims';
import { removalBeganAt } from './read-departure';

export interface Turn {
  readonly machine: MachineView;
  readonly requestedAt: Date;
  /** It works, and its drain has neither begun nor been skipped by force. */
  readonly isQueued: boolean;
}

export const hasDataDisks = ({ machines }: ClusterSnapshot, { id }: MachineSetView): boolean =>
  machines.some(({ setId, hasDataDisk }) => setId === id && hasDataDisk);

/** A machine counts as working until it is wiped, or the outage of its Node is confirmed. */
export const mayServeData = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  mayRunPods(snapshot, machine) && !isNodeDown(snapshot, machine);

/**
 * Whether a worker has a data disk or claimed local volumes. One that has never worked holds no data. The snapshot's
 * claims are listed only during a removal, so a caller that asks before one must pass what it has just `listed`.
 */
export function holdsData(snapshot: ClusterSnapshot, machine: MachineView, listed?: MachineStorage): boolean {
  const { hasDataDisk, role, history } = machine;
  const hasClaims =
    listed === undefined
      ? mayHoldClaims(snapshot, machine)
      : listed.volumes === undefined || holdsClaim(listed);
  return role === 'worker' && history.healthyAt !== undefined && (hasDataDisk === true || hasClaims);
}

/** Oldest first. A worker that is stranded, or whose deletion waits for a person, holds nobody up. */
export const dataDiskDepartures = oncePer((snapshot: ClusterSnapshot): readonly Turn[] => {
  const departures = snapshot.machines.flatMap((machine): Turn[] => {
    const { requestId, departure, drainSkipAsked } = machine;
    const takesTurn = holdsData(snapshot, machine) && departure.state !== 'Stranded';
    const request = takesTurn ? requestOf(snapshot, requestId) : undefined;
    const requestedAt = removalBeganAt(request);
    if (requestedAt === undefined || request?.undecided !== undefined) {
      return [];
    }
    const isQueued =
      departure.state === 'Waiting' && drainSkipAsked === undefined && mayServeData(snapshot, machine);
    return [{ machine, requestedAt, isQueued }];
  });
  return departures.sort(
    (a, b) => a.requestedAt.getTime() - b.requestedAt.getTime() || (a.machine.id < b.machine.id ? -1 : 1),
  );
});

/** The departure whose turn it is: one that has begun, or else the oldest. */
export function currentDeparture(snapshot: ClusterSnapshot): Turn | undefined {
  const departures = dataDiskDepartures(snapshot);
  return departures.find(({ isQueued }) => !isQueued) ?? departures[0];
}
