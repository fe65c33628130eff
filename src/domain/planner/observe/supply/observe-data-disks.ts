/**
 * Finds the workers with data disks that are leaving. They may hold replicas of the same data, also across pools, so the
 * working ones take turns.
 */
import { oncePer } from '../../../shared/once-per';
import type { ClusterSnapshot, MachineSetView, MachineView } from '../../model/cluster-snapshot';
import { isNodeDown, mayRunPods } from '../health/observe-node';

export interface Departure {
  readonly machine: MachineView;
  readonly requestedAt: Date;
  /** It works, and its removal has neither begun nor been forced. */
  readonly isQueued: boolean;
}

export const hasDataDisks = ({ machines }: ClusterSnapshot, { id }: MachineSetView): boolean =>
  machines.some(({ setId, hasDataDisk }) => setId === id && hasDataDisk);

/** A machine counts as working until it is wiped, or the outage of its Node is confirmed. */
export const mayServeData = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  mayRunPods(snapshot, machine) && !isNodeDown(snapshot, machine);

/** Oldest first. One that has never worked holds no data, and one whose deletion waits for a person holds nobody up. */
export const dataDiskDepartures = oncePer((snapshot: ClusterSnapshot): readonly Departure[] => {
  const departures = snapshot.machines.flatMap((machine): Departure[] => {
    const { hasDataDisk, role, history, requestId, drain, resetAttempts, drainSkipAsked } = machine;
    const holdsData = hasDataDisk && role === 'worker' && history.healthyAt !== undefined;
    const request = holdsData ? snapshot.requests.find(({ id }) => id === requestId) : undefined;
    if (request?.deprovisionRequestedAt === undefined || request.undecided !== undefined) {
      return [];
    }
    const { deprovisionRequestedAt: requestedAt, gateOpenedAt } = request;
    const hasBegun =
      (drain !== undefined && drain.startedAt >= requestedAt) ||
      (resetAttempts ?? gateOpenedAt ?? drainSkipAsked) !== undefined;
    return [{ machine, requestedAt, isQueued: !hasBegun && mayServeData(snapshot, machine) }];
  });
  return departures.sort(
    (a, b) => a.requestedAt.getTime() - b.requestedAt.getTime() || (a.machine.id < b.machine.id ? -1 : 1),
  );
});

/** Whether a working machine with a data disk is leaving. Only a person overrides its disruption budgets. */
export const leavesWithData = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  dataDiskDepartures(snapshot).some((one) => one.machine.id === machine.id) &&
  mayServeData(snapshot, machine);

/** The departure whose turn it is: one that has begun, or else the oldest. */
export function currentDeparture(snapshot: ClusterSnapshot): Departure | undefined {
  const departures = dataDiskDepartures(snapshot);
  return departures.find(({ isQueued }) => !isQueued) ?? departures[0];
}
