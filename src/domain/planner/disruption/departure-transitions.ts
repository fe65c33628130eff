/** Builds the transitions of a worker's departure, which steps record before they have their effect. */
import {
  advance,
  isDepartureUnderWay,
  type DepartureEvent,
  type DepartureReason,
  type Transition,
} from '../../machines/departure';
import type { Contribution } from '../model/cluster-plan';
import { isProtected, requestOf, type ClusterSnapshot, type MachineView } from '../model/cluster-snapshot';
import { isDataHeld } from '../observe/supply/held-data';
import { mayHoldClaims } from '../observe/supply/observe-claims';
import { holdsData } from '../observe/supply/observe-data-disks';

/** A worker that returned while its Node was down keeps the hold on its data. */
export function beginDeparture(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  reason: DepartureReason,
): Transition {
  const terms = { reason, isHeld: isDataHeld(snapshot, machine), overridesProtection: isProtected(machine) };
  return { machineId: machine.id, to: advance(machine.departure, 'begin', terms) };
}

export function transitionOf(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  event: Exclude<DepartureEvent, 'begin'>,
): Transition {
  const { id: machineId, departure, facts } = machine;
  // The health checks have passed with the worker in service, and the drain asks its budgets again.
  const isReleased = event === 'drain' && facts?.nodeReady === true;
  const isHeld = !isReleased && isDataHeld(snapshot, machine);
  const terms = departure.state === 'InService' ? undefined : { ...departure, isHeld };
  return { machineId, to: advance(departure, event, terms) };
}

const isDrained = ({ drain, facts }: MachineView): boolean =>
  drain?.endedAt !== undefined && facts?.nodeReady === true;

/** Only a provider keeps disks, and a person's force gives them up at once. */
const mayKeepDisks = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  holdsData(snapshot, machine) && machine.requestId !== undefined && machine.drainSkipAsked === undefined;

/**
 * Whether the provider keeps a worker's disks for its claimed local volumes, after a repair or without a drain. They may
 * be on the system disk, so the worker must not be reset first. Once it is handed over, no later listing changes that.
 */
export function keepsLocalVolumes(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const { departure, resetSentAt, requestId, drainSkipAsked } = machine;
  if (requestOf(snapshot, requestId)?.keepsLocalVolumes === true) {
    return drainSkipAsked === undefined;
  }
  return (
    isDepartureUnderWay(departure) &&
    resetSentAt === undefined &&
    mayKeepDisks(snapshot, machine) &&
    mayHoldClaims(snapshot, machine) &&
    (departure.reason === 'Repair' || !isDrained(machine))
  );
}

/** Makes the steps of a worker's teardown order its wipe first. Only a drain or a person's force gives up its data at once. */
export function withWipeOrder(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  teardown: Contribution,
): Contribution {
  const keepsDataDisk =
    keepsLocalVolumes(snapshot, machine) ||
    (machine.departure.state !== 'Wiping' && mayKeepDisks(snapshot, machine) && !isDrained(machine));
  const transition = { ...transitionOf(snapshot, machine, 'wipe'), ...(keepsDataDisk && { keepsDataDisk }) };
  return { ...teardown, steps: teardown.steps.map((one) => ({ ...one, transition })) };
}
