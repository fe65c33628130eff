/** Computes the status, operation and event updates that follow from a plan, or nothing if none changed. */
import { isDeepStrictEqual } from 'node:util';
import type { ClusterPlan, MachineProjection } from '../../../domain/planner/model/cluster-plan';
import { FAILING } from '../../../domain/planner/status/failing-condition';
import { BOOTSTRAP_MANIFESTS } from '../../../domain/planner/manifests/plan-bootstrap-manifests';
import { CA_STAGE, KUBERNETES_STAGE, REMOVAL_STAGE } from '../../../domain/planner/status/progress';
import { DEFERRALS, HALTS, isDone, isSettled } from '../../../domain/planner/status/condition-queries';
import { stagesOf } from '../../../domain/planner/status/operation-stages';
import { mergeProgress } from '../../../domain/planner/status/merge-progress';
import { mergeConditions, type Condition, type ConditionDraft } from '../../../domain/shared/condition';
import type { ClusterRow, ClusterRows, OperationRow, ProjectionRow } from '../cluster-rows';
import type { ClusterEvent, StatusWrite } from '../cluster-state.repository';
import { followRequest, isOperatorRequest } from './follow-request';
import { recordVerdict, workerEvents } from '../../../domain/planner/status/verdict/record-verdict';
import { runningVersions } from '../../../domain/version/running-versions';
import {
  awaitsOldMachine,
  awaitsOnlyHealthChecks,
  isHeldByOtherRemoval,
} from '../../../domain/planner/status/awaited-removals';
import { RESIZE_HALTED } from '../../../domain/planner/observe/changes/standing-failures';
import { conditionIncidentEvents, opensIncident } from '../../../domain/notifications/condition-incidents';
import { talosVersionsOf } from './talos-versions';

export function statusWrite(rows: ClusterRows, plan: ClusterPlan, now: Date): StatusWrite | undefined {
  const { cluster } = rows;
  // Keep the reconcile-failure condition until a plan has no steps, which shows that the failing step succeeded.
  const failing = plan.steps.length === 0 ? [] : cluster.conditions.filter((c) => c.type === FAILING);
  const conditions = mergeConditions(cluster.conditions, [...plan.conditions, ...failing], now);
  const kinds = rows.operations.map(({ kind }) => kind);
  const shown = failing[0] === undefined ? plan : withFailure(plan, failing[0].message);
  const operations = rows.operations.flatMap((op) =>
    isOperatorRequest(op) && cluster.deleteRequestedAt === undefined
      ? followRequest(op, rows, plan)
      : advance(
          op,
          ownProgress(op, progressOfOperation(op, kinds, shown, cluster), rows, plan.stuck),
          cluster,
          now,
        ),
  );
  const machines = difference(rows.projections, plan.machines, now);
  const { requested = 0, settled = 0 } = cluster.maintenance ?? {};
  const settledChanges = isSettled(plan.conditions) ? requested : settled;
  const { reachedTalos, provenTalos } = talosVersionsOf(rows, plan);
  const { stored: verdict, event } = recordVerdict(cluster.verdict, plan.verdict, now);
  const running = runningVersions(plan.machines, cluster.runningVersions);
  const isUnchanged =
    isDeepStrictEqual(verdict, cluster.verdict) &&
    isDeepStrictEqual(running, cluster.runningVersions) &&
    reachedTalos === cluster.maintenance?.reachedTalos &&
    provenTalos === cluster.maintenance?.provenTalos &&
    settledChanges === settled &&
    cluster.state === plan.state &&
    cluster.observedGeneration === cluster.generation &&
    cluster.observedPlatformConfigId === cluster.platformConfigId &&
    isDeepStrictEqual(conditions, cluster.conditions) &&
    isDeepStrictEqual(plan.explain, cluster.explain) &&
    isDeepStrictEqual(plan.stuck, cluster.stuck) &&
    operations.length + machines.put.length + machines.remove.length === 0;
  if (isUnchanged) {
    return undefined;
  }
  return {
    state: plan.state,
    conditions,
    explain: plan.explain,
    stuck: plan.stuck,
    verdict,
    runningVersions: running,
    observedGeneration: cluster.generation,
    observedPlatformConfigId: cluster.platformConfigId,
    settledChanges,
    reachedTalos,
    provenTalos,
    machines,
    operations,
    events: [
      ...events(cluster, plan, conditions),
      ...(event === undefined ? [] : [event]),
      ...workerEvents(cluster.verdict, plan.verdict),
    ],
  };
}

/** Adds a reconcile error to the first unfinished progress stage, where `--wait` and the console show it. */
function withFailure(plan: ClusterPlan, cause: string): ClusterPlan {
  const current = plan.progress.find(({ state }) => state !== 'done');
  const progress = plan.progress.map((one) =>
    one === current ? { ...one, message: [one.message, cause].filter(Boolean).join('; ') } : one,
  );
  return { ...plan, progress };
}

/** Operation kinds that end only when the whole template is applied, so they stay open while an upgrade is paused. */
const TEMPLATE_OPERATIONS: readonly string[] = ['update', 'upgrade', 'upgrade-kubernetes'];

type OperationProgress = Pick<ClusterPlan, 'progress' | 'complete' | 'conditions' | 'explain'> & {
  readonly begun: boolean;
};

/** A move runs again only once the restored control plane is healthy, and the restore does not wait for it. */
const isRestoredBeforeMove = (kind: string, { move, restore }: ClusterRow): boolean =>
  kind === 'restore' && restore === undefined && move?.state === 'running';

/** A tenant's changes end without the platform's deferred work, unless they need the same reboot. */
const awaitsDeferredWork = (kind: string, { maintenance }: ClusterRow): boolean =>
  UPGRADES.includes(kind) || maintenance?.blockedDrain?.holdsTenantChange === true;

function progressOfRotation(plan: ClusterPlan, cluster: ClusterRow): OperationProgress {
  // The plan omits the CA rotation stage once it is complete.
  const isOver = !plan.progress.some(({ name }) => name === CA_STAGE);
  const over = { name: CA_STAGE, state: 'done', message: '' } as const;
  const progress = isOver ? [...plan.progress, over] : plan.progress;
  const complete = plan.complete && isOver;
  const summary = (complete ? cluster.credentials?.rotationResult : undefined) ?? plan.explain.summary;
  return { ...plan, progress, complete, explain: { ...plan.explain, summary }, begun: true };
}

/** Selects the progress stages of a plan that belong to one of several concurrent operations. */
function progressOfOperation(
  { kind }: OperationRow,
  kinds: readonly string[],
  plan: ClusterPlan,
  cluster: ClusterRow,
): OperationProgress {
  if (isRestoredBeforeMove(kind, cluster) || (kind === 'remediate' && awaitsOnlyHealthChecks(plan))) {
    return { ...plan, complete: true, begun: true };
  }
  if (kind === 'rotate-ca') {
    return progressOfRotation(plan, cluster);
  }
  const isDeferred = awaitsDeferredWork(kind, cluster);
  const isPaused = plan.conditions.some(
    ({ reason }) => reason === 'Paused' || (DEFERRALS.includes(reason) && isDeferred),
  );
  const isReady = plan.conditions.some((c) => c.type === 'Ready' && c.status === 'True');
  const hasTalos = isReady && isDone(plan.conditions, 'TalosUpToDate') && !isPaused;
  const progress = plan.progress.filter(({ name }) => name !== CA_STAGE);
  // An upgrade of both Talos and Kubernetes runs as two operations, each with its own stages.
  if (kind === 'upgrade' && kinds.includes('upgrade-kubernetes')) {
    const stages = progress.filter(({ name }) => name !== KUBERNETES_STAGE);
    const conditions = plan.conditions.filter(({ type }) => type !== 'KubernetesUpToDate');
    return { ...plan, progress: stages, conditions, complete: hasTalos, begun: true };
  }
  const waits = kind === 'upgrade-kubernetes' && kinds.includes('upgrade') && !hasTalos;
  const complete = plan.complete && !(isPaused && TEMPLATE_OPERATIONS.includes(kind));
  return { ...plan, progress, complete, begun: !waits };
}

/** An operation that removes or replaces machines ends only when they are gone. */
function ownProgress(
  operation: OperationRow,
  plan: OperationProgress,
  rows: ClusterRows,
  stuck: ClusterPlan['stuck'],
): OperationProgress {
  const progress = stagesOf(operation, plan.progress, stuck.length > 0);
  const isRemoving =
    operation.kind === 'remediate'
      ? awaitsOldMachine(operation, rows)
      : progress.some(({ name, state }) => name === REMOVAL_STAGE && state !== 'done') &&
        !isHeldByOtherRemoval(operation.createdAt, rows, stuck);
  return { ...plan, progress, complete: plan.complete && !isRemoving };
}

/** Updates a running operation from the plan's progress. A delete operation ends only with the cluster's rows. */
function advance(
  operation: OperationRow,
  plan: OperationProgress,
  cluster: ClusterRow,
  now: Date,
): StatusWrite['operations'] {
  if (operation.kind !== 'delete' && cluster.deleteRequestedAt !== undefined) {
    return [{ ...operation, state: 'Superseded', message: 'the cluster is being deleted' }];
  }
  const failure = abortOf(operation, plan, cluster) ?? failureOf(operation, plan, cluster);
  // A completed operation omits the progress stages that a user's pause or lock kept from finishing.
  const progress = plan.complete ? plan.progress.filter((stage) => stage.state === 'done') : plan.progress;
  const steps = mergeProgress(operation.steps, progress, now);
  const open = plan.begun ? 'Running' : 'Pending';
  const state = failure !== undefined ? 'Failed' : plan.complete ? 'Succeeded' : open;
  const next = { ...operation, steps, state, message: plan.explain.summary };
  return isDeepStrictEqual(next, operation)
    ? []
    : [failure === undefined ? next : { ...next, error: failure }];
}

const UPGRADE_FAILURES: Readonly<Record<string, string>> = {
  RolledBack: 'ROLLED_BACK',
  UpgradeTimedOut: 'UPGRADE_TIMED_OUT',
  VersionAhead: 'VERSION_AHEAD',
  ComponentTimedOut: 'COMPONENT_TIMED_OUT',
  ComponentRefused: 'COMPONENT_REFUSED',
};

/** Aborting an upgrade fails the operations created before the abort, but not later ones. */
function abortOf(
  { createdAt }: OperationRow,
  { conditions }: OperationProgress,
  { upgradeHold }: ClusterRow,
): OperationFailure | undefined {
  // Ignore the bootstrap manifests' condition, which says Aborted even while a machine is still upgrading.
  const aborted = conditions.find((c) => c.reason === 'Aborted' && c.type !== BOOTSTRAP_MANIFESTS);
  return aborted !== undefined && upgradeHold !== undefined && createdAt <= upgradeHold.at
    ? { code: 'UPGRADE_ABORTED', message: aborted.message }
    : undefined;
}

interface OperationFailure {
  readonly code: string;
  readonly message: string;
}

const UPGRADES = ['upgrade', 'upgrade-kubernetes'];
const CHANGES = ['create', 'update'];

/** Returns why an operation has failed. Only problems that waiting cannot fix count. */
function failureOf(
  { kind }: OperationRow,
  plan: OperationProgress,
  before: ClusterRow,
): OperationFailure | undefined {
  const provisioned = plan.conditions.find((c) => c.type === 'MachinesProvisioned');
  if (provisioned?.reason === 'ProvisioningFailed') {
    return { code: 'PROVISIONING_FAILED', message: provisioned.message };
  }
  const resize = plan.conditions.find((c) => c.reason === RESIZE_HALTED);
  if (resize !== undefined && TEMPLATE_OPERATIONS.includes(kind)) {
    return { code: 'RESIZE_HALTED', message: resize.message };
  }
  const isOld = ({ type, reason }: ConditionDraft): boolean =>
    before.conditions.some((c) => c.type === type && c.reason === reason);
  // A halted upgrade fails the operations running at that time, but not later ones such as a restore.
  // A machine's replacement goes on, so it does not fail either.
  const hadHalted = (c: ConditionDraft): boolean =>
    HALTS.includes(c.reason) && (isOld(c) || kind === 'remediate');
  const broken = plan.conditions.find(
    (c) => c.status === 'False' && c.reason in UPGRADE_FAILURES && (UPGRADES.includes(kind) || !hadHalted(c)),
  );
  if (broken !== undefined) {
    return { code: UPGRADE_FAILURES[broken.reason] ?? broken.reason, message: broken.message };
  }
  // A config or manifest rejected before this reconcile fails only operations that change the template.
  const concerns = (c: ConditionDraft): boolean => CHANGES.includes(kind) || !isOld(c);
  const manifests = plan.conditions.find((c) => c.reason === 'ManifestRefused' && concerns(c));
  if (manifests !== undefined) {
    return { code: 'MANIFEST_REFUSED', message: manifests.message };
  }
  const accepted = plan.conditions.find((c) => c.type === 'ConfigAccepted' && concerns(c));
  const isUnaffected =
    accepted?.reason === 'ConfigRolledBack' && (kind === 'remediate' || kind === 'restore');
  return accepted?.status === 'False' && !isUnaffected
    ? { code: 'CONFIG_REJECTED', message: accepted.message }
    : undefined;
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
 * Whether TalosUpToDate turned true although no machine was being upgraded: the target was changed back, or the last
 * outdated machine is unreachable or gone. Its event would report a finished upgrade.
 */
const isMootUpgrade = (before: Condition, { type, status }: Condition): boolean =>
  type === 'TalosUpToDate' && status === 'True' && !['Upgrading', 'UpgradeTimedOut'].includes(before.reason);

function turns(cluster: ClusterRow, plan: ClusterPlan, conditions: readonly Condition[]): ClusterEvent[] {
  const known = new Map(cluster.conditions.map((c) => [c.type, c]));
  // A condition that is only seen for the first time, or again, is no news unless it is false.
  const isNews = (before: Condition, { status, reason }: Condition): boolean =>
    before.status !== status && (status === 'False' || ![before.reason, reason].includes('NotSeenYet'));
  const turned = conditions.filter((one) => {
    const before = known.get(one.type) ?? one;
    return one.type !== 'Ready' && isNews(before, one) && !isMootUpgrade(before, one) && !opensIncident(one);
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

function events(cluster: ClusterRow, plan: ClusterPlan, conditions: readonly Condition[]): ClusterEvent[] {
  return [
    ...turns(cluster, plan, conditions),
    ...conditionIncidentEvents(cluster.conditions, conditions),
    ...summary(cluster, plan, conditions),
  ];
}

function summary(cluster: ClusterRow, plan: ClusterPlan, conditions: readonly Condition[]): ClusterEvent[] {
  const ready = conditions.find((c) => c.type === 'Ready');
  const before = cluster.conditions.find((c) => c.type === 'Ready');
  if (ready === undefined || (plan.state === cluster.state && ready.status === before?.status)) {
    return [];
  }
  const type = plan.state === 'Degraded' ? 'Warning' : 'Normal';
  return [{ type, reason: plan.state, message: ready.message }];
}
