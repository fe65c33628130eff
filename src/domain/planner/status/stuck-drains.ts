/** Finds the removals whose drain waits for a disruption budget, a health check or an API server. */
import { awaitRemovalChecks } from '../disruption/await-turn';
import { AWAITS_API, blockedBy, DRAIN_LIMIT_MS, drainLimitOf } from '../disruption/plan-drain';
import { awaitsApiServer, isDrainFailing, isHeldByBudget } from '../disruption/plan-removal-drain';
import type { StuckObject } from '../model/cluster-plan';
import { unnamedWorkers, type ClusterSnapshot, type MachineView } from '../model/cluster-snapshot';
import { DISRUPTION_BUDGET } from '../observe/changes/platform-work';
import { currentDeparture, leavesWithData } from '../observe/supply/observe-data-disks';
import { adviseOnMachine } from './stuck-advice';

const KUBERNETES_API = 'KubernetesApi';
export const HEALTH_CHECK = 'HealthCheck';

/** Whether forcing the stuck machine's removal skips only its drain, and what comes before that. */
export const isForcedBySkippingDrain = (stuck: Pick<StuckObject, 'waitsFor' | 'forceable'>): boolean =>
  stuck.forceable && [KUBERNETES_API, DISRUPTION_BUDGET, HEALTH_CHECK].includes(stuck.waitsFor);

export const stuckDrains = (snapshot: ClusterSnapshot): StuckObject[] =>
  snapshot.cluster.deleteRequestedAt === undefined
    ? [...heldByBudgets(snapshot), ...heldByChecks(snapshot), ...withoutApi(snapshot)]
    : [];

/** Reports workers whose replacement a disruption budget has held for longer than a drain may take. */
function heldByBudgets(snapshot: ClusterSnapshot): StuckObject[] {
  return snapshot.machines.flatMap((machine) => {
    const { drain, hostname } = machine;
    const isLate =
      drain !== undefined &&
      snapshot.now.getTime() - drain.startedAt.getTime() >= drainLimitOf(snapshot, machine);
    if (!isLate || !drain.budgets?.length || !isHeldByBudget(snapshot, machine)) {
      return [];
    }
    const advice = 'Let the budget allow an eviction, or delete its pods on that Node yourself.';
    const held = {
      kind: 'Machine',
      name: hostname,
      waitsFor: DISRUPTION_BUDGET,
      since: drain.startedAt,
    } as const;
    return leavesWithData(snapshot, machine)
      ? {
          ...held,
          message: `its removal waits${blockedBy(drain)}`,
          ...adviseOnData(snapshot, machine, advice),
        }
      : { ...held, message: `its replacement waits${blockedBy(drain)}`, action: advice, forceable: false };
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
  const advice = adviseOnData(snapshot, machine, 'The removal goes on when they pass.');
  return [{ kind: 'Machine', name: machine.hostname, waitsFor: HEALTH_CHECK, since, message, ...advice }];
}

const adviseOnData = (
  { cluster }: ClusterSnapshot,
  { hostname }: MachineView,
  advice: string,
): Pick<StuckObject, 'action' | 'forceable'> => ({
  action: `${advice} To delete the machine and its data disk now: quorate cluster machine force-delete ${cluster.name} ${hostname} --reason WHY`,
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
    `force-delete ${snapshot.cluster.name} ${machine.hostname} --reason WHY`,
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
  return [...requested, ...snapshot.sets.flatMap((set) => unnamedWorkers(snapshot, set))];
}
