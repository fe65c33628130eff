/** Finds the removals whose drain waits for a disruption budget, a health check, an API server or a worker that is down. */
import { isLeaving } from '../../machines/departure';
import { awaitRemovalChecks } from '../disruption/await-turn';
import { AWAITS_API, blockedBy, DRAIN_LIMIT_MS, drainLimitOf } from '../disruption/plan-drain';
import { awaitsApiServer, isDrainFailing, isHeldByBudget } from '../disruption/plan-removal-drain';
import type { StuckObject } from '../model/cluster-plan';
import { unnamedWorkers, type ClusterSnapshot, type MachineView } from '../model/cluster-snapshot';
import { DISRUPTION_BUDGET } from '../observe/changes/platform-work';
import { describeStranding } from '../observe/supply/held-data';
import { currentDeparture, leavesWithData } from '../observe/supply/observe-data-disks';
import { poolRequests } from '../observe/supply/observe-turnover';
import type { Remedy } from '../model/remedy';
import { TENANT_COMMANDS } from './advised-commands';
import { tenantActs } from './remedies';
import { adviseOnMachine } from './stuck-advice';

const KUBERNETES_API = 'KubernetesApi';
const HEALTH_CHECK = 'HealthCheck';
export const STRANDED_DATA = 'DataDisk';
export const WORKER_REMOVAL = 'WorkerRemoval';

/** The waits of a removal that only the tenant can end. */
export const TENANT_WAITS: readonly string[] = [DISRUPTION_BUDGET, HEALTH_CHECK, WORKER_REMOVAL];

/** Whether forcing the stuck machine's removal skips only its drain, and what comes before that. */
export const isForcedBySkippingDrain = (stuck: Pick<StuckObject, 'waitsFor' | 'forceable'>): boolean =>
  stuck.forceable && [KUBERNETES_API, STRANDED_DATA, ...TENANT_WAITS].includes(stuck.waitsFor);

export const stuckDrains = (snapshot: ClusterSnapshot): StuckObject[] =>
  snapshot.cluster.deleteRequestedAt === undefined
    ? [...stranded(snapshot), ...heldByBudgets(snapshot), ...heldByChecks(snapshot), ...withoutApi(snapshot)]
    : [];

function stranded(snapshot: ClusterSnapshot): StuckObject[] {
  return snapshot.machines
    .filter(({ departure, drainSkipAsked }) => departure.state === 'Stranded' && drainSkipAsked === undefined)
    .map((machine) => ({
      kind: 'Machine',
      name: machine.hostname,
      waitsFor: STRANDED_DATA,
      since: machine.history.unhealthySince ?? machine.firstSeenAt,
      message: describeStranding(snapshot, machine),
      ...offerForce(snapshot, machine, 'The removal goes on when the machine returns.'),
    }));
}

/** Reports workers whose replacement a disruption budget has held for longer than a drain may take. */
function heldByBudgets(snapshot: ClusterSnapshot): StuckObject[] {
  return snapshot.machines.flatMap((machine) => {
    const { drain, hostname, departure } = machine;
    const isLate =
      isLeaving(departure) &&
      departure.state !== 'Stranded' &&
      drain !== undefined &&
      snapshot.now.getTime() - drain.startedAt.getTime() >= drainLimitOf(snapshot, machine);
    if (!isLate || !drain.budgets?.length || !isHeldByBudget(snapshot, machine)) {
      return [];
    }
    const advice = 'Let the budget allow an eviction, or delete its pods on that Node yourself.';
    const what = leavesWithData(snapshot, machine) ? 'removal' : 'replacement';
    return {
      kind: 'Machine',
      name: hostname,
      waitsFor: DISRUPTION_BUDGET,
      since: drain.startedAt,
      message: `its ${what} waits${blockedBy(drain)}`,
      ...offerForce(snapshot, machine, advice),
    };
  });
}

/** Reports a worker with a data disk whose removal the health checks have held for longer than a drain may take. */
function heldByChecks(snapshot: ClusterSnapshot): StuckObject[] {
  const departure = currentDeparture(snapshot);
  if (departure?.isQueued !== true) {
    return [];
  }
  const { machine, requestedAt: since } = departure;
  const isLate = snapshot.now.getTime() - since.getTime() >= drainLimitOf(snapshot, machine);
  if (!isLate || awaitRemovalChecks(snapshot, machine) === undefined) {
    return [];
  }
  const message = "its removal waits for the template's health checks";
  const advice = offerForce(snapshot, machine, 'The removal goes on when they pass.');
  return [{ kind: 'Machine', name: machine.hostname, waitsFor: HEALTH_CHECK, since, message, ...advice }];
}

export const offerForce = (
  { cluster }: ClusterSnapshot,
  { hostname, hasDataDisk }: MachineView,
  advice: string,
): Remedy & Pick<StuckObject, 'forceable'> => ({
  ...tenantActs(
    `${advice} To delete the machine${hasDataDisk ? ' and its data disk' : ''} now:`,
    TENANT_COMMANDS.forceDelete(cluster.name, hostname),
  ),
  forceable: true,
});

function withoutApi(snapshot: ClusterSnapshot): StuckObject[] {
  const downSince = apiDownSince(snapshot);
  if (downSince === undefined && snapshot.machines.every(({ drain }) => drain?.failure === undefined)) {
    return [];
  }
  return machinesToDrain(snapshot).flatMap((machine) => {
    const { drain } = machine;
    if (downSince !== undefined && awaitsApiServer(snapshot, machine)) {
      return forceable(snapshot, machine, downSince, AWAITS_API);
    }
    const isLate =
      drain !== undefined && snapshot.now.getTime() - drain.startedAt.getTime() >= DRAIN_LIMIT_MS;
    return isLate && isDrainFailing(snapshot, machine)
      ? forceable(snapshot, machine, drain.startedAt, `cannot drain the node: ${drain.failure ?? ''}`)
      : [];
  });
}

const forceable = (
  snapshot: ClusterSnapshot,
  machine: MachineView,
  since: Date,
  message: string,
): StuckObject => ({
  kind: 'Machine',
  name: machine.hostname,
  waitsFor: KUBERNETES_API,
  since,
  message,
  ...adviseOnMachine(
    snapshot,
    machine,
    'The removal goes on when the API accepts the drain. To remove the machine now, whatever pods it runs:',
    ['forceDelete', machine.hostname],
  ),
  forceable: true,
});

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
    snapshot.requests
      .filter((r) => r.deprovisionRequestedAt !== undefined && r.gateOpenedAt === undefined)
      .map(({ id }) => id),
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
