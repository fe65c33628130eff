/** Decides whether a leaving worker's data disk must stay, although its Node is down. */
import { isLeaving } from '../../../machines/departure';
import { hasOutageFor } from '../../../machines/machine-outages';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';
import { findServerForRemoval } from '../health/find-api-server';
import { isNodeDown } from '../health/observe-node';
import { maxUnhealthyWorkers, unhealthyLimitOf } from '../health/unhealthy-machines';
import { holdsData, mayServeData } from './observe-data-disks';

/** Whether a disruption budget or a health check holds the worker's data disk, or has held it. */
export function isDataHeld(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const { departure, drain } = machine;
  if (departure.state === 'InService' || !holdsData(machine)) {
    return false;
  }
  const awaitsChecks =
    departure.state === 'Waiting' &&
    Boolean(snapshot.cluster.spec.healthChecks?.length) &&
    (machine.facts?.nodeReady === true || (departure.reason !== 'Repair' && isUnseen(snapshot, machine)));
  return departure.isHeld || awaitsChecks || drain?.blockedAt !== undefined;
}

/** Neither the worker nor an API server answers, so it may still serve its data. */
const isUnseen = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  machine.facts?.nodeReady === undefined &&
  mayServeData(snapshot, machine) &&
  findServerForRemoval(snapshot, machine) === undefined;

/** Why a leaving worker must not be wiped without a drain; undefined if it may. */
export function whyDataStays(snapshot: ClusterSnapshot, machine: MachineView): string | undefined {
  const { departure, drainSkipAsked, destroyed, gone } = machine;
  if (!isLeaving(departure) || !holdsData(machine) || drainSkipAsked !== undefined || destroyed === true) {
    return undefined;
  }
  if (isDataHeld(snapshot, machine)) {
    return 'a disruption budget or a health check was holding it';
  }
  // A repair has passed these rules already, and a person's request overrides them.
  const isDecided = departure.reason === 'Repair' || departure.reason === 'Replacement';
  return isDecided || gone ? undefined : whyNoRepair(snapshot, machine);
}

/** Giving up a dead worker's data follows the rules of a repair. */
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
  `its Node is down, and its data disk stays, because ${whyDataStays(snapshot, machine) ?? 'the outage is not confirmed'}`;
