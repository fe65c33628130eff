/** Builds the transitions of a worker's departure, which steps record before they have their effect. */
import {
  advance,
  type DepartureEvent,
  type DepartureReason,
  type Transition,
} from '../../machines/departure';
import type { Contribution } from '../model/cluster-plan';
import { isProtected, type ClusterSnapshot, type MachineView } from '../model/cluster-snapshot';
import { isDataHeld } from '../observe/supply/held-data';
import { holdsData } from '../observe/supply/observe-data-disks';

/** A worker that returned while its Node was down keeps the hold on its data disk. */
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

/** Makes the steps of a worker's teardown order its wipe first. Only a drain or a person's force gives up a data disk at once. */
export function withWipeOrder(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  teardown: Contribution,
): Contribution {
  const { departure, drain, drainSkipAsked, facts } = machine;
  const isDrained = drain?.endedAt !== undefined && facts?.nodeReady === true;
  const keepsDataDisk =
    departure.state !== 'Wiping' && holdsData(machine) && !isDrained && drainSkipAsked === undefined;
  const transition = { ...transitionOf(snapshot, machine, 'wipe'), ...(keepsDataDisk && { keepsDataDisk }) };
  return { ...teardown, steps: teardown.steps.map((one) => ({ ...one, transition })) };
}
