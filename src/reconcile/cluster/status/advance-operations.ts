/** Computes the updates of a cluster's open operations that follow from a plan. */
import { isDeepStrictEqual } from 'node:util';
import { advanceSteps, type Moment } from '../../../domain/operations/advance-steps';
import { endSteps } from '../../../domain/operations/end-steps';
import { finishStep, STEP, type OperationStep, type Work } from '../../../domain/operations/operation-step';
import type { ClusterPlan } from '../../../domain/planner/model/cluster-plan';
import {
  awaitsOldMachine,
  awaitsOnlyHealthChecks,
  describeLeftRemovals,
  hasBegunRemoval,
  isHeldByOtherRemoval,
} from '../../../domain/planner/status/awaited-removals';
import { DEFERRALS, isDone, isTrue } from '../../../domain/planner/status/condition-queries';
import type { ClusterRow, ClusterRows, OperationRow } from '../cluster-rows';
import type { StatusWrite } from '../cluster-state.repository';
import { followRequest, isOperatorRequest } from './follow-request';
import { failureOf, TEMPLATE_OPERATIONS, UPGRADES } from './operation-failure';

type Update = StatusWrite['operations'][number];

/** @param reconcileError why the cluster's reconciles keep failing, if they do. */
export function advanceOperations(
  rows: ClusterRows,
  plan: ClusterPlan,
  now: Date,
  reconcileError: string | undefined,
): Update[] {
  const { cluster, operations } = rows;
  const kinds = operations.map(({ kind }) => kind);
  const isFrozen = plan.explain.refused.some(({ reason }) => reason === 'PlatformFrozen');
  const moment = { now, isOnHold: cluster.pause !== undefined || isFrozen };
  const update = (operation: OperationRow): Update => {
    if (operation.kind !== 'delete' && cluster.deleteRequestedAt !== undefined) {
      return { ...operation, state: 'Superseded', message: 'the cluster is being deleted' };
    }
    if (isOperatorRequest(operation)) {
      return followRequest(operation, rows, plan, moment);
    }
    const progress = isOvertakenRestore(operation, kinds, cluster)
      ? progressOfRestore(plan, cluster)
      : progressOfOperation(operation, kinds, plan, cluster);
    const next = advance(operation, ownProgress(operation, progress, rows, plan.stuck), rows, moment);
    // A rotation ends with its own result.
    const hasSummary = next.state === 'Succeeded' && operation.kind !== 'rotate-ca';
    return hasSummary ? { ...next, message: describeResult(next, plan, rows) } : next;
  };
  return operations.flatMap((operation) => {
    const next = withError(update(operation), reconcileError);
    return isDeepStrictEqual(next, operation) ? [] : [next];
  });
}

function describeResult({ kind, message }: Update, plan: ClusterPlan, rows: ClusterRows): string {
  const summary = describeLeftRemovals(plan, rows) ?? message;
  return plan.leftOut !== undefined && TEMPLATE_OPERATIONS.includes(kind)
    ? `${summary}; ${plan.leftOut}`
    : summary;
}

/** Adds a reconcile error to the first running step, where `--wait` and the console show it. */
function withError(operation: Update, error: string | undefined): Update {
  const current = operation.steps.find(({ state }) => state === 'running');
  const steps = operation.steps.map((step) =>
    step === current ? { ...step, message: [step.message, error].filter(Boolean).join('; ') } : step,
  );
  return { ...operation, steps };
}

type OperationProgress = Pick<ClusterPlan, 'progress' | 'complete' | 'conditions' | 'explain'> & {
  readonly begun: boolean;
};

/** A move runs again only once the restored control plane is healthy, and the restore does not wait for it. */
const isRestoredBeforeMove = (kind: string, { move, restore }: ClusterRow): boolean =>
  kind === 'restore' && restore === undefined && move?.state === 'running';

/** A tenant's changes end without the platform's deferred work, unless they need the same reboot. */
const awaitsDeferredWork = (kind: string, { maintenance }: ClusterRow): boolean =>
  UPGRADES.includes(kind) || maintenance?.blockedDrain?.holdsTenantChange === true;

/** Whether a sync or a retry has followed the restore. A restore supersedes those before it. */
const isOvertakenRestore = (
  { kind, generation }: OperationRow,
  kinds: readonly string[],
  cluster: ClusterRow,
): boolean =>
  kind === 'restore' &&
  (generation < cluster.generation || kinds.some((one) => TEMPLATE_OPERATIONS.includes(one)));

/** A later change has its own operation, so the restore neither waits for it nor fails with it. */
function progressOfRestore(plan: ClusterPlan, { restore }: ClusterRow): OperationProgress {
  const conditions = plan.conditions.filter(({ type }) => type === 'MachinesProvisioned');
  const complete = restore === undefined && isTrue(plan.conditions, 'Ready');
  return { ...plan, conditions, complete, begun: true };
}

function progressOfRotation(plan: ClusterPlan, cluster: ClusterRow): OperationProgress {
  // The plan omits the CA rotation once it is complete.
  const isOver = !plan.progress.some(({ name }) => name === STEP.rotation);
  const over = { name: STEP.rotation, state: 'done', message: '' } as const;
  const progress = isOver ? [...plan.progress, over] : plan.progress;
  // A Talos upgrade may wait for a long time, and has its own operation.
  const awaitsOnlyUpgrade = isTrue(plan.conditions, 'Ready') && !isDone(plan.conditions, 'TalosUpToDate');
  const complete = isOver && (plan.complete || awaitsOnlyUpgrade);
  const keyWait = plan.explain.waiting.find(
    ({ cause }) => cause === 'KeyPublication' || cause === 'TokenRenewal',
  );
  const summary = (complete ? cluster.credentials?.rotationResult : keyWait?.message) ?? plan.explain.summary;
  // A rotation goes on with the last good patches, so it fails only if a machine cannot take its own config.
  const isBlocked =
    plan.stuck.some(({ cause }) => cause === 'ConfigRejected') &&
    !plan.steps.some(({ type }) => type === 'RevertPatches');
  const conditions = plan.conditions.filter(({ type }) => isBlocked || type !== 'ConfigAccepted');
  return { ...plan, progress, conditions, complete, explain: { ...plan.explain, summary }, begun: true };
}

/** A machine that does not answer may lack the release, although the condition is true of all the others. */
const isTalosUnknown = ({ progress }: ClusterPlan): boolean =>
  progress.some(({ name, state }) => name === STEP.talos && state === 'unknown');

const runsRelease = (plan: ClusterPlan): boolean =>
  plan.conditions.some(({ type, status }) => type === 'Ready' && status === 'True') &&
  isDone(plan.conditions, 'TalosUpToDate') &&
  !isTalosUnknown(plan);

/** Selects the part of a plan that belongs to one of several concurrent operations. */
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
  const hasTalos = runsRelease(plan) && !isPaused;
  // An upgrade of both Talos and Kubernetes runs as two operations, each with its own steps.
  if (kind === 'upgrade' && kinds.includes('upgrade-kubernetes')) {
    const progress = plan.progress.filter(({ name }) => name !== STEP.kubernetes);
    const conditions = plan.conditions.filter(({ type }) => type !== 'KubernetesUpToDate');
    return { ...plan, progress, conditions, complete: hasTalos, begun: true };
  }
  const waits = kind === 'upgrade-kubernetes' && kinds.includes('upgrade') && !hasTalos;
  const isHeld =
    (isPaused && TEMPLATE_OPERATIONS.includes(kind)) || (isTalosUnknown(plan) && kind === 'upgrade');
  const complete = plan.complete && !isHeld;
  return { ...plan, complete, begun: !waits };
}

/** An operation that removes or replaces machines ends only when they are gone. */
function ownProgress(
  operation: OperationRow,
  plan: OperationProgress,
  rows: ClusterRows,
  stuck: ClusterPlan['stuck'],
): OperationProgress {
  if (operation.kind === 'remediate') {
    const complete = plan.complete && !awaitsOldMachine(operation, rows);
    const replacement: Work = { name: STEP.replace, state: complete ? 'done' : 'running', message: '' };
    return { ...plan, progress: [replacement, ...plan.progress], complete };
  }
  // While something waits for a person, a removal that began earlier does not become this operation's.
  const ownsRemoval =
    operation.steps.some(({ name }) => name === STEP.removal) ||
    (operation.kind === 'update' &&
      (stuck.length === 0 || hasBegunRemoval(operation.createdAt, rows.requests)));
  const progress = plan.progress.filter(({ name }) => name !== STEP.removal || ownsRemoval);
  const isRemoving =
    progress.some(({ name, state }) => name === STEP.removal && state !== 'done') &&
    !isHeldByOtherRemoval(operation.createdAt, rows, stuck);
  return { ...plan, progress, complete: plan.complete && !isRemoving };
}

/** Updates a running operation from the plan's progress. A delete operation ends only with the cluster's rows. */
function advance(
  operation: OperationRow,
  plan: OperationProgress,
  rows: ClusterRows,
  moment: Moment,
): Update {
  const { now } = moment;
  const steps = advanceSteps(operation, plan.progress, moment);
  const next = { ...operation, steps, message: plan.explain.summary };
  const error = failureOf(operation, plan.conditions, rows);
  if (error !== undefined) {
    const failed = { ...next, state: 'Failed', error };
    // The step after the failed one may have got its turn in this very reconcile.
    const own = endSteps(failed, now).filter(
      (step) => step.state !== 'stopped' || hadStarted(operation, step),
    );
    return { ...failed, steps: own };
  }
  if (!plan.complete) {
    return { ...next, state: plan.begun ? 'Running' : 'Pending' };
  }
  const own = steps.flatMap((step) => withoutLeftWork(operation, step, plan.progress, now));
  const succeeded = { ...next, state: 'Succeeded', steps: own };
  return { ...succeeded, steps: endSteps(succeeded, now) };
}

const hadStarted = ({ steps }: OperationRow, { name }: OperationStep): boolean =>
  steps.some((step) => step.name === name && step.state !== 'pending');

/** An operation can succeed while work is left, such as a locked machine's upgrade. That step must not show as done. */
function withoutLeftWork(
  operation: OperationRow,
  step: OperationStep,
  progress: readonly Work[],
  now: Date,
): OperationStep[] {
  const isLeft = progress.some(
    ({ name, state }) => name === step.name && state !== 'done' && state !== 'unknown',
  );
  if (!isLeft || step.finishedAt !== undefined) {
    return [step];
  }
  return hadStarted(operation, step) ? [finishStep(step, 'stopped', now)] : [];
}
