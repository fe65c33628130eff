/** Decides whether a leaving worker's data must stay, although its Node is down. */
import { isDepartureUnderWay } from '../../../machines/departure';
import { hasOutageFor } from '../../../machines/machine-outages';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';
import { findServerForRemoval } from '../health/find-api-server';
import { isNodeDown } from '../health/observe-node';
import { maxUnhealthyWorkers, unhealthyLimitOf } from '../health/unhealthy-machines';
import { holdsData, mayServeData } from './observe-data-disks';
import { isWorkerLeftToPerson } from './repaired-volumes';

/** Whether a disruption budget or a health check holds the worker's data, or has held it. */
export function isDataHeld(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const { departure, drain } = machine;
  if (departure.state === 'InService' || !holdsData(snapshot, machine)) {
    return false;
  }
  return departure.isHeld || awaitsHealthChecks(snapshot, machine) || drain?.blockedAt !== undefined;
}

/** The template's health checks hold a worker that may still serve its data, until its drain begins. */
function awaitsHealthChecks(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const { departure, facts } = machine;
  if (departure.state !== 'Waiting' || (snapshot.cluster.spec.healthChecks ?? []).length === 0) {
    return false;
  }
  return facts?.nodeReady === true || (departure.reason !== 'Repair' && hasUnknownState(snapshot, machine));
}

/** Neither the worker nor an API server answers, so its Node may still be Ready. */
const hasUnknownState = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  machine.facts?.nodeReady === undefined &&
  mayServeData(snapshot, machine) &&
  findServerForRemoval(snapshot, machine) === undefined;

/** Why a leaving worker must not be wiped without a drain; undefined if it may. */
export function whyDataStays(snapshot: ClusterSnapshot, machine: MachineView): string | undefined {
  const { departure, drainSkipAsked, destroyed, gone } = machine;
  if (
    !isDepartureUnderWay(departure) ||
    !holdsData(snapshot, machine) ||
    drainSkipAsked !== undefined ||
    destroyed === true
  ) {
    return undefined;
  }
  if (isDataHeld(snapshot, machine)) {
    return 'a disruption budget or a health check was holding it';
  }
  if (isWorkerLeftToPerson(snapshot, machine)) {
    return 'its provider keeps no disks';
  }
  // A repair was checked against the same rules when it began, and a requested replacement overrides them.
  const mayLoseData = departure.reason === 'Repair' || departure.reason === 'Replacement';
  return mayLoseData || gone ? undefined : whyNoRepair(snapshot, machine);
}

/** A dead worker's data is given up only when its pool's settings would allow a repair. Says why they would not. */
function whyNoRepair(snapshot: ClusterSnapshot, machine: MachineView): string | undefined {
  const set = snapshot.sets.find(({ id }) => id === machine.setId);
  if (set === undefined || set.repair?.enabled === false) {
    return 'repair is turned off for its pool';
  }
  if (machine.remediationPaused === true) {
    return 'many machines are failing at once, so automatic remediation is paused';
  }
  const down = snapshot.machines.filter(
    (other) => other.setId === set.id && other.departure.state !== 'Wiping' && isNodeDown(snapshot, other),
  );
  if (down.length > maxUnhealthyWorkers(set)) {
    return 'more workers of its pool are down than repair.maxUnhealthy allows';
  }
  const limitMs = unhealthyLimitOf(snapshot, machine);
  const isOverdue = (['node', 'machine'] as const).some((kind) =>
    hasOutageFor(machine, kind, limitMs, snapshot.now),
  );
  return isOverdue ? undefined : "it has not been down for its pool's repair.after yet";
}

/** Tells the tenant why a stranded worker stays. */
export const describeStranding = (snapshot: ClusterSnapshot, machine: MachineView): string =>
  `its Node is down, and its data stays, because ${whyDataStays(snapshot, machine) ?? 'the outage is not confirmed'}`;
