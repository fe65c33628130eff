/** Finds the removals whose drain waits for a disruption budget, a health check, an API server or a worker that is down, and such reboots. */
import { isDepartureUnderWay } from '../../machines/departure';
import { awaitRemovalChecks } from '../disruption/await-turn';
import { awaitsApiServer, isDrainFailing, isHeldByBudget } from '../disruption/plan-removal-drain';
import type { StuckObject } from '../model/cluster-plan';
import { unnamedWorkers, type ClusterSnapshot, type MachineView } from '../model/cluster-snapshot';
import { currentDeparture } from '../observe/supply/observe-data-disks';
import { poolRequests } from '../observe/supply/observe-turnover';
import type { Wait, WaitCause } from '../model/wait';
import { isBeingRemoved } from '../observe/supply/read-departure';
import { isRefused, pendingWorkerReboots } from '../disruption/plan-drain';

export const STRANDED_DATA = 'DataDisk';

/** The waits of a removal that only the tenant can end. */
export const TENANT_WAITS: readonly WaitCause[] = ['DisruptionBudget', 'HealthCheck', 'WorkerRemoval'];

/** Whether forcing the stuck machine's removal skips only its drain, and what comes before that. */
export const isForcedBySkippingDrain = (stuck: Pick<StuckObject, 'waitsFor' | 'forceable'>): boolean =>
  stuck.forceable && ['KubernetesApi', STRANDED_DATA, ...TENANT_WAITS].includes(stuck.waitsFor);

/** A planner states these waits only between its attempts. These last, so that a removal can be forced at any moment. */
export const heldRemovals = (snapshot: ClusterSnapshot): Wait[] =>
  snapshot.cluster.deleteRequestedAt === undefined
    ? [...stranded(snapshot), ...heldByBudgets(snapshot), ...heldByChecks(snapshot), ...withoutApi(snapshot)]
    : [];

export function heldReboots(snapshot: ClusterSnapshot): Wait[] {
  const isDraining = snapshot.machines.some(({ drain }) => drain !== undefined);
  if (!isDraining || snapshot.cluster.deleteRequestedAt !== undefined) {
    return [];
  }
  return pendingWorkerReboots(snapshot).flatMap((machine) => {
    const { drain, hostname: on } = machine;
    return drain !== undefined && drain.endedAt === undefined && isRefused(drain)
      ? { on, cause: 'RebootBlocked', since: drain.startedAt, machine, drain }
      : [];
  });
}

function stranded(snapshot: ClusterSnapshot): Wait[] {
  return snapshot.machines
    .filter(({ departure, drainSkipAsked }) => departure.state === 'Stranded' && drainSkipAsked === undefined)
    .map((machine) => ({
      on: machine.hostname,
      cause: 'DataDisk',
      since: machine.history.unhealthySince ?? machine.firstSeenAt,
      machine,
    }));
}

function heldByBudgets(snapshot: ClusterSnapshot): Wait[] {
  return snapshot.machines.flatMap((machine) => {
    const { drain, hostname: on, departure } = machine;
    const isDraining = isDepartureUnderWay(departure) && departure.state !== 'Stranded';
    return isDraining && drain?.budgets?.length && isHeldByBudget(snapshot, machine)
      ? { on, cause: 'DisruptionBudget', since: drain.startedAt, machine, drain }
      : [];
  });
}

function heldByChecks(snapshot: ClusterSnapshot): Wait[] {
  const departure = currentDeparture(snapshot);
  if (departure?.isQueued !== true) {
    return [];
  }
  const { machine, requestedAt: since } = departure;
  return awaitRemovalChecks(snapshot, machine) === undefined
    ? []
    : [{ on: machine.hostname, cause: 'HealthCheck', since, machine }];
}

function withoutApi(snapshot: ClusterSnapshot): Wait[] {
  const downSince = apiDownSince(snapshot);
  if (downSince === undefined && snapshot.machines.every(({ drain }) => drain?.failure === undefined)) {
    return [];
  }
  return machinesToDrain(snapshot).flatMap((machine): Wait | [] => {
    const { drain, hostname: on } = machine;
    if (downSince !== undefined && awaitsApiServer(snapshot, machine)) {
      return { on, cause: 'KubernetesApi', since: downSince, machine };
    }
    return drain !== undefined && isDrainFailing(snapshot, machine)
      ? { on, cause: 'DrainFailing', since: drain.startedAt, machine, drain }
      : [];
  });
}

/** When the last API server stopped serving; undefined unless the outage of each is confirmed. */
function apiDownSince({ machines, requests, now }: ClusterSnapshot): Date | undefined {
  const servers = machines.filter(({ role, gone }) => role === 'control-plane' && !gone);
  const outages = servers.map(({ history }) => history.outages?.serving ?? history.outages?.talos);
  if (!outages.every((outage) => outage?.confirmed === true)) {
    return undefined;
  }
  // A control plane without a machine has been down at least since the latest machine was requested.
  const times =
    servers.length > 0 ? outages.map((one) => one?.since ?? now) : requests.map((r) => r.createdAt);
  return new Date(Math.max(0, ...times.map((at) => at.getTime())));
}

function machinesToDrain(snapshot: ClusterSnapshot): MachineView[] {
  const leaving = new Set(
    snapshot.requests.filter((r) => isBeingRemoved(r) && r.gateOpenedAt === undefined).map(({ id }) => id),
  );
  const requested = snapshot.machines.filter(
    ({ requestId = '', removal }) =>
      removal?.leftAt === undefined && (leaving.has(requestId) || removal?.requestedAt !== undefined),
  );
  // A pool lists its claimed volumes before it begins a removal, which needs an API server too.
  const surplus = new Set(
    snapshot.sets.flatMap((set) => poolRequests(snapshot, set).surplus.map(({ id }) => id)),
  );
  const queued = snapshot.machines.filter(({ requestId = '' }) => surplus.has(requestId));
  return [...requested, ...queued, ...snapshot.sets.flatMap((set) => unnamedWorkers(snapshot, set))];
}
