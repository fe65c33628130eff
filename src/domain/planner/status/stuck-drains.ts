/** Finds the removals whose drain waits for a disruption budget or for an API server. */
import { AWAITS_API, blockedBy, DRAIN_LIMIT_MS, drainLimitOf } from '../disruption/plan-drain';
import { awaitsApiServer, isDrainFailing, isHeldByBudget } from '../disruption/plan-removal-drain';
import type { StuckObject } from '../model/cluster-plan';
import { unnamedWorkers, type ClusterSnapshot, type MachineView } from '../model/cluster-snapshot';
import { DISRUPTION_BUDGET } from '../observe/changes/platform-work';
import { adviseOnMachine } from './stuck-advice';

/** What a stuck machine waits for if forcing its removal skips its drain. */
export const KUBERNETES_API = 'KubernetesApi';

export const stuckDrains = (snapshot: ClusterSnapshot): StuckObject[] =>
  snapshot.cluster.deleteRequestedAt === undefined
    ? [...heldByBudgets(snapshot), ...withoutApi(snapshot)]
    : [];

/** Reports workers whose replacement a disruption budget has held for longer than a drain may take. */
function heldByBudgets(snapshot: ClusterSnapshot): StuckObject[] {
  return snapshot.machines.flatMap((machine) => {
    const { drain, hostname } = machine;
    const isLate =
      drain !== undefined &&
      snapshot.now.getTime() - drain.startedAt.getTime() >= drainLimitOf(snapshot, machine);
    return isLate && drain.budgets?.length && isHeldByBudget(snapshot, machine)
      ? {
          kind: 'Machine',
          name: hostname,
          waitsFor: DISRUPTION_BUDGET,
          since: drain.startedAt,
          message: `its replacement waits${blockedBy(drain)}`,
          action: 'Let the budget allow an eviction, or delete its pods on that Node yourself.',
          forceable: false,
        }
      : [];
  });
}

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
