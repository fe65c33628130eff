/** Takes each leaving worker through the states of its departure. Control-plane machines use `planControlPlaneRemoval`. */
import { allows, isDepartureUnderWay } from '../../machines/departure';
import { awaitTurn } from '../disruption/await-turn';
import { transitionOf, withWipeOrder } from '../disruption/departure-transitions';
import { planMachineTeardown, planRequestTeardown } from '../disruption/plan-machine-teardown';
import { withNodeCleanup } from '../disruption/plan-node-cleanup';
import { withDrain } from '../disruption/plan-removal-drain';
import { joinContributions, NOTHING, waitFor, type Contribution } from '../model/cluster-plan';
import {
  controlPlaneSet,
  machinesByRequest,
  type ClusterSnapshot,
  type MachineRequestView,
  type MachineView,
} from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import { describeStranding, isDataHeld, whyDataStays } from '../observe/supply/held-data';
import { mayServeData } from '../observe/supply/observe-data-disks';
import { workersWantedAgain } from '../observe/supply/wanted-again';
import { isBeingRemoved, removalBeganAt } from '../observe/supply/read-departure';
import { isWorkerLeftToPerson } from '../observe/supply/repaired-volumes';

export function planDepartures(snapshot: ClusterSnapshot): Contribution {
  const controlPlane = controlPlaneSet(snapshot);
  const leaving = snapshot.requests.filter((r) => isBeingRemoved(r) && r.setId !== controlPlane?.id);
  if (leaving.length === 0) {
    return NOTHING;
  }
  const machines = machinesByRequest(snapshot);
  return joinContributions(
    leaving.flatMap((request) => planRequest(snapshot, request, machines.get(request.id))),
  );
}

function planRequest(
  snapshot: ClusterSnapshot,
  request: MachineRequestView,
  machine: MachineView | undefined,
): Contribution[] {
  if (machine === undefined) {
    return [planRequestTeardown(request, false)];
  }
  if (workersWantedAgain(snapshot).includes(machine)) {
    return [];
  }
  return [
    planHold(snapshot, machine),
    planOutage(snapshot, machine) ??
      awaitPerson(snapshot, machine, request) ??
      awaitTurn(snapshot, machine) ??
      planWipe(snapshot, machine, request),
    withNodeCleanup(snapshot, machine, planRequestTeardown(request, true)),
  ];
}

const awaitPerson = (
  snapshot: ClusterSnapshot,
  machine: MachineView,
  request: MachineRequestView,
): Contribution | undefined =>
  isWorkerLeftToPerson(snapshot, machine)
    ? waitFor({ on: machine.hostname, cause: 'LocalVolumes', since: removalBeganAt(request) })
    : undefined;

function record(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  event: 'hold' | 'strand' | 'recover',
  because: string,
): Contribution {
  const transition = transitionOf(snapshot, machine, event);
  return { steps: [step('RecordDeparture', machine.hostname, because, { transition })], waiting: [] };
}

/** Records a hold while it can be seen. Budgets and health checks say nothing about a machine that is down. */
function planHold(snapshot: ClusterSnapshot, machine: MachineView): Contribution {
  const { departure } = machine;
  return isDepartureUnderWay(departure) &&
    allows(departure, 'hold') &&
    !departure.isHeld &&
    isDataHeld(snapshot, machine)
    ? record(snapshot, machine, 'hold', 'a disruption budget or a health check holds its data')
    : NOTHING;
}

/** Stops the removal of a worker that is down with data that must stay; undefined if the removal may go on. */
function planOutage(snapshot: ClusterSnapshot, machine: MachineView): Contribution | undefined {
  const { departure, drainSkipAsked, facts, hostname } = machine;
  const isDown = !mayServeData(snapshot, machine);
  const isReady = !isDown && facts?.nodeReady === true;
  const mustStay = whyDataStays(snapshot, machine) !== undefined;
  if (departure.state === 'Stranded' && drainSkipAsked === undefined) {
    if (isReady) {
      return record(snapshot, machine, 'recover', 'its Node is Ready again');
    }
    return isDown && !mustStay ? undefined : waitFor({ on: hostname, cause: 'DataDisk', machine });
  }
  return allows(departure, 'strand') && mustStay && (isDown || isDrainDoubtful(snapshot, machine))
    ? record(snapshot, machine, 'strand', describeStranding(snapshot, machine))
    : undefined;
}

/** A budget may let the pods of a Node that is not Ready go, so the end of such a drain does not release held data. */
function isDrainDoubtful(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const { departure, drain, facts } = machine;
  const hasEnded = departure.state === 'Draining' && drain?.endedAt !== undefined;
  return hasEnded && facts?.nodeReady !== true && isDataHeld(snapshot, machine);
}

function planWipe(
  snapshot: ClusterSnapshot,
  observed: MachineView,
  request: MachineRequestView,
): Contribution {
  const startsDrain = allows(observed.departure, 'drain');
  // An earlier drain was for a reboot, and may have ended against a budget.
  const machine = startsDrain ? { ...observed, drain: undefined } : observed;
  const teardown = planMachineTeardown(snapshot, machine, request, removalBeganAt(request) ?? snapshot.now);
  const next = withDrain(snapshot, machine, withWipeOrder(snapshot, machine, teardown));
  const steps = next.steps.map((one) =>
    one.type === 'DrainNode' && startsDrain
      ? { ...one, transition: transitionOf(snapshot, observed, 'drain') }
      : one,
  );
  return { steps, waiting: next.waiting };
}
