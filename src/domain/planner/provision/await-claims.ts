/**
 * Lists the claimed local volumes of a pool's workers just before a decision depends on them. A PersistentVolume outlasts
 * the outage of its Node, so the listing also covers a worker that is down, and idle clusters need none.
 */
import { MOST_LISTING_FAILURES } from '../../clusters/turnover';
import { isRevocable } from '../../machines/departure';
import { describeSet } from '../../shared/display-labels';
import { MINUTE_MS, SECOND_MS } from '../../shared/units';
import { joinContributions, waitFor, type Contribution } from '../model/cluster-plan';
import type { ClusterSnapshot, MachineSetView, MachineView } from '../model/cluster-snapshot';
import { step, type ClusterStep } from '../model/cluster-step';
import { findServerForRemoval } from '../observe/health/find-api-server';
import { isWorking, mayRunPods } from '../observe/health/observe-node';

const FRESH_MS = MINUTE_MS;
const RETRY_MS = 15 * SECOND_MS;

/** Undefined once the removal of `next` may begin. Claims do not affect the choice of a worker that is down or was chosen by a user. */
export function awaitClaims(
  snapshot: ClusterSnapshot,
  set: MachineSetView,
  next: readonly MachineView[],
): Contribution | undefined {
  const open = next.find(
    (machine) =>
      isWorking(snapshot, machine) &&
      machine.replacementAsked === undefined &&
      set.turnover?.first?.includes(machine.hostname) !== true,
  );
  return open && awaitListing(snapshot, set, open);
}

/** Holds back the steps that depend on whether a leaving worker holds data, until its pool's listing is fresh. */
export function withListedClaims(snapshot: ClusterSnapshot, planned: Contribution): Contribution {
  const dependent = snapshot.machines.filter(
    (machine) =>
      mayLoseVolumes(snapshot, machine) && planned.steps.some((one) => dependsOnData(one, machine)),
  );
  const listings = snapshot.sets.flatMap((set) => {
    const machines = dependent.filter(({ setId }) => setId === set.id);
    const listing = machines[0] && awaitListing(snapshot, set, machines[0]);
    return listing === undefined ? [] : { machines, listing };
  });
  const held = listings.flatMap(({ machines }) => machines);
  const steps = planned.steps.filter((one) => !held.some((machine) => actsOn(one, machine)));
  return joinContributions([{ ...planned, steps }, ...listings.map(({ listing }) => listing)]);
}

/** Without an API server the drain waits anyway, and says so. */
const mayLoseVolumes = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  isRevocable(machine.departure) &&
  machine.drainSkipAsked === undefined &&
  machine.history.healthyAt !== undefined &&
  mayRunPods(snapshot, machine) &&
  findServerForRemoval(snapshot, machine) !== undefined;

const actsOn = (one: ClusterStep, { id }: MachineView): boolean =>
  ('machineId' in one && one.machineId === id) || ('transition' in one && one.transition?.machineId === id);

/** Whether the step begins the worker's drain, gives it up, or orders a wipe without it. */
function dependsOnData(one: ClusterStep, machine: MachineView): boolean {
  if (!actsOn(one, machine)) {
    return false;
  }
  const isWaiting = machine.departure.state === 'Waiting';
  if (one.type === 'DrainNode') {
    return isWaiting;
  }
  // A waiting worker's drain was for a reboot, from which it may not have returned.
  const isDrained = !isWaiting && machine.drain?.endedAt !== undefined;
  const ordersWipe = 'transition' in one && one.transition?.to.state === 'Wiping';
  return one.type === 'GiveUpDrain' || (ordersWipe && !isDrained);
}

function awaitListing(
  snapshot: ClusterSnapshot,
  { id: setId, name, turnover }: MachineSetView,
  leaving: MachineView,
): Contribution | undefined {
  const { triedAt = 0, failures = 0 } = turnover?.claims ?? {};
  const ageMs = Math.abs(snapshot.now.getTime() - triedAt);
  if (ageMs < FRESH_MS && (failures === 0 || failures >= MOST_LISTING_FAILURES)) {
    return undefined;
  }
  const via = findServerForRemoval(snapshot, leaving);
  const because = 'workers with claimed local volumes leave last, and by stricter rules';
  return via === undefined || ageMs < RETRY_MS
    ? waitFor({ on: describeSet(name), cause: 'ListingVolumes' })
    : { steps: [step('ListClaims', name, because, { setId, viaMachineId: via.id })], waiting: [] };
}
