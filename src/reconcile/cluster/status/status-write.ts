/** Computes the status, operation and event updates that follow from a plan, or nothing if none changed. */
import { isDeepStrictEqual } from 'node:util';
import { failsWithConfig } from '../../../domain/machines/fails-with-config';
import type { ClusterPlan, MachineProjection } from '../../../domain/planner/model/cluster-plan';
import { FAILING } from '../../../domain/planner/status/failing-condition';
import { isSettled, TALOS_STOPS } from '../../../domain/planner/status/condition-queries';
import { mergeConditions, type Condition } from '../../../domain/shared/condition';
import { conditionForOperators } from '../../../domain/operator-view/conditions';
import { reportChange } from '../../../domain/planner/status/report/report-change';
import type { ClusterRow, ClusterRows, ObservedCluster, ProjectionRow } from '../cluster-rows';
import type { StatusWrite } from '../cluster-state.repository';
import { advanceOperations } from './advance-operations';
import { recordVerdict, workerEvents } from '../../../domain/planner/status/verdict/record-verdict';
import { runningVersions } from '../../../domain/versions/running-versions';
import { conditionIncidentEvents, opensIncident } from '../../../domain/notifications/condition-incidents';
import { talosVersionsOf } from './talos-versions';
import { recordActions } from '../../../domain/planner/status/verdict/record-actions';
import { endConfigWait } from '../../../domain/planner/status/verdict/end-config-wait';
import type { HeldPeriod, StoredVerdict } from '../../../domain/planner/model/verdict';
import { announceRenewal, RENEWAL_ANNOUNCED } from '../../../domain/maintenance/planned-renewal';
import { normal } from '../step-events';
import type { EventDraft } from '../../../domain/shared/event-draft';
import { CLUSTER_READY } from '../../../domain/notifications/notification-table';

export function statusWrite(
  { rows, snapshot }: ObservedCluster,
  plan: ClusterPlan,
  now: Date,
): StatusWrite | undefined {
  const { cluster } = rows;
  // Keep the reconcile-failure condition until a plan has no steps, which shows that the failing step succeeded.
  const failing = plan.steps.length === 0 ? [] : cluster.conditions.filter((c) => c.type === FAILING);
  const conditions = mergeConditions(cluster.conditions, [...plan.conditions, ...failing], now);
  const operations = advanceOperations(rows, plan, now, failing[0]?.message);
  const machines = difference(rows.projections, plan.machines, now);
  const { requested = 0, settled = 0 } = cluster.maintenance ?? {};
  const settledChanges = isSettled(plan.conditions) ? requested : settled;
  const { reachedTalos, provenTalos } = talosVersionsOf(rows, plan);
  const { verdict, alerts } = recordAlerts(rows, plan, now);
  const running = runningVersions(plan.machines, cluster.runningVersions);
  const { platformConfigId } = cluster;
  const describe = (condition: Condition): string => conditionForOperators(condition).message;
  const changeReport = reportChange({ ...plan, snapshot, platformConfigId, conditions, verdict, describe });
  const { explain, stuck } = plan;
  const records = { conditions, explain, stuck, verdict, changeReport, runningVersions: running };
  const isFirstReady = cluster.awaitsReady === true && plan.state === 'Ready';
  const firstReady = isFirstReady ? [normal(CLUSTER_READY, 'the new cluster is ready')] : [];
  const isUnchanged =
    Object.entries(records).every(([key, value]) =>
      isDeepStrictEqual(value, cluster[key as keyof typeof records]),
    ) &&
    reachedTalos === cluster.maintenance?.reachedTalos &&
    provenTalos === cluster.maintenance?.provenTalos &&
    settledChanges === settled &&
    cluster.state === plan.state &&
    cluster.observedGeneration === cluster.generation &&
    cluster.observedPlatformConfigId === cluster.platformConfigId &&
    firstReady.length + operations.length + machines.put.length + machines.remove.length === 0;
  if (isUnchanged) {
    return undefined;
  }
  return {
    state: plan.state,
    ...records,
    observedGeneration: cluster.generation,
    observedPlatformConfigId: cluster.platformConfigId,
    settledChanges,
    reachedTalos,
    provenTalos,
    isFirstReady,
    machines,
    operations,
    events: [...events(cluster, plan, conditions), ...alerts, ...firstReady],
  };
}

/** The stored verdict remembers what was announced. */
function recordAlerts(
  rows: ClusterRows,
  plan: ClusterPlan,
  now: Date,
): { readonly verdict: StoredVerdict; readonly alerts: readonly EventDraft[] } {
  const before = rows.cluster.verdict;
  const { stored, event } = recordVerdict(before, plan.verdict, now);
  const actions = recordActions(before ?? {}, plan, now);
  const configWait = configWaitOf(rows, plan, now);
  const isFailing = failsWithConfig(rows.machines.filter(({ gone }) => !gone));
  return {
    verdict: {
      ...stored,
      ...actions.stored,
      ...(configWait && { configWait }),
      ...(isFailing && { failsWithConfig: true }),
    },
    alerts: [...(event ? [event] : []), ...workerEvents(before, plan.verdict), ...actions.events],
  };
}

function configWaitOf(
  { cluster, sets, machines }: ClusterRows,
  plan: ClusterPlan,
  now: Date,
): HeldPeriod | undefined {
  const isNewConfig = cluster.platformConfigId !== cluster.observedPlatformConfigId;
  const wait = isNewConfig ? { from: now.toISOString() } : cluster.verdict?.configWait;
  const setId = sets.find(({ role }) => role === 'control-plane')?.id;
  const controlPlane = machines.filter((machine) => machine.setId === setId);
  return wait && endConfigWait(wait, controlPlane, plan, now);
}

function difference(
  before: readonly ProjectionRow[],
  machines: readonly MachineProjection[],
  now: Date,
): StatusWrite['machines'] {
  const known = new Map(before.map((b) => [b.id, b]));
  const after = machines.map((m) => ({
    ...m,
    conditions: mergeConditions(known.get(m.id)?.conditions ?? [], m.conditions, now),
  }));
  const put = after.filter((m) => !isDeepStrictEqual(known.get(m.id), m));
  const remove = before.filter((b) => !after.some((m) => m.id === b.id)).map((b) => b.id);
  return { put, remove };
}

/** Cluster states in which condition changes become events. During creation, the create operation shows them instead. */
const IN_SERVICE_STATES: readonly string[] = ['Ready', 'Upgrading', 'Updating', 'Scaling', 'Degraded'];

/**
 * Whether an upgrade's condition turned true although no machine was being upgraded: the target was changed back, or the
 * last outdated machine is unreachable or gone. Its event would report a finished upgrade.
 */
function isMootUpgrade(cluster: ClusterRow, before: Condition, { type, status }: Condition): boolean {
  if (type !== 'TalosUpToDate') {
    return type === 'KubernetesUpToDate' && status === 'True' && TALOS_STOPS.includes(before.reason);
  }
  const hasReturned =
    cluster.observedGeneration < cluster.generation &&
    cluster.maintenance?.reachedTalos === cluster.spec.talosVersion;
  return status === 'True' && (hasReturned || !['Upgrading', 'UpgradeTimedOut'].includes(before.reason));
}

/** No step records a withdrawal, and the condition of the upgrade that it stops is false already. */
const isNewWithdrawal = (before: Condition, { type, reason }: Condition): boolean =>
  type === 'TalosUpToDate' && reason === 'Withdrawn' && before.reason !== reason;

function turns(cluster: ClusterRow, plan: ClusterPlan, conditions: readonly Condition[]): EventDraft[] {
  const known = new Map(cluster.conditions.map((c) => [c.type, c]));
  // A condition that is only seen for the first time, or again, is no news unless it is false.
  const isNews = (before: Condition, { status, reason }: Condition): boolean =>
    before.status !== status && (status === 'False' || ![before.reason, reason].includes('NotSeenYet'));
  const turned = conditions.filter((one) => {
    const before = known.get(one.type) ?? one;
    const hasTurned = isNews(before, one) || isNewWithdrawal(before, one);
    return one.type !== 'Ready' && hasTurned && !isMootUpgrade(cluster, before, one) && !opensIncident(one);
  });
  return !IN_SERVICE_STATES.includes(cluster.state)
    ? []
    : turned.map(({ type, status, reason, message }) => ({
        type: plan.state === 'Degraded' && status !== 'True' ? 'Warning' : 'Normal',
        // Name the event after a true condition's type, because reasons such as Fresh or AllApplied mean little alone.
        reason: status === 'True' ? type : reason,
        message,
      }));
}

function events(cluster: ClusterRow, plan: ClusterPlan, conditions: readonly Condition[]): EventDraft[] {
  const renewal = announceRenewal(cluster.conditions, conditions);
  return [
    ...turns(cluster, plan, conditions),
    ...(renewal === undefined ? [] : [normal(RENEWAL_ANNOUNCED, renewal)]),
    ...conditionIncidentEvents(cluster.conditions, conditions),
    ...summary(cluster, plan, conditions),
  ];
}

function summary(cluster: ClusterRow, plan: ClusterPlan, conditions: readonly Condition[]): EventDraft[] {
  const ready = conditions.find((c) => c.type === 'Ready');
  const before = cluster.conditions.find((c) => c.type === 'Ready');
  if (ready === undefined || (plan.state === cluster.state && ready.status === before?.status)) {
    return [];
  }
  const type = plan.state === 'Degraded' ? 'Warning' : 'Normal';
  return [{ type, reason: plan.state, message: ready.message }];
}
