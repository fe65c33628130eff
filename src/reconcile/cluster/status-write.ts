/** What has to be written so that people see the plan: nothing at all when nothing changed. Pure. */
import { isDeepStrictEqual } from 'node:util';
import type { ClusterPlan, MachineProjection } from '../../domain/planner/cluster-plan';
import { FAILING } from '../../domain/planner/failing-condition';
import { BOOTSTRAP_MANIFESTS } from '../../domain/planner/plan-bootstrap-manifests';
import { CA_RUNG, HALTS, isDone, KUBERNETES_RUNG } from '../../domain/planner/plan-cluster';
import { mergeLadder } from '../../domain/planner/merge-ladder';
import { mergeConditions, type Condition, type ConditionDraft } from '../../domain/shared/condition';
import type { ClusterRow, ClusterRows, OperationRow, ProjectionRow } from './cluster-rows';
import type { Happening, StatusWrite } from './cluster-store';

export function statusWrite(rows: ClusterRows, plan: ClusterPlan, now: Date): StatusWrite | undefined {
  const { cluster } = rows;
  // Whether the failing step succeeds this time is not known before it is taken: a plan without steps shows it.
  const failing = plan.steps.length === 0 ? [] : cluster.conditions.filter((c) => c.type === FAILING);
  const conditions = mergeConditions(cluster.conditions, [...plan.conditions, ...failing], now);
  const kinds = rows.operations.map(({ kind }) => kind);
  const shown = failing[0] === undefined ? plan : withFailure(plan, failing[0].message);
  const operations = rows.operations.flatMap((op) => advance(op, turnOf(op, kinds, shown), cluster, now));
  const machines = difference(rows.projections, plan.machines, now);
  const isUnchanged =
    cluster.state === plan.state &&
    cluster.observedGeneration === cluster.generation &&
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
    observedGeneration: cluster.generation,
    machines,
    operations,
    happenings: happenings(cluster, plan, conditions),
  };
}

/** Adds the cause to the first unfinished step, where `--wait` and the console show it. */
function withFailure(plan: ClusterPlan, cause: string): ClusterPlan {
  const current = plan.ladder.find(({ state }) => state !== 'done');
  const ladder = plan.ladder.map((one) =>
    one === current ? { ...one, message: [one.message, cause].filter(Boolean).join('; ') } : one,
  );
  return { ...plan, ladder };
}

/** They end with everything that the template says: what is paused of that goes on one day. */
const OF_TEMPLATE: readonly string[] = ['update', 'upgrade', 'upgrade-kubernetes'];

type Turn = Pick<ClusterPlan, 'ladder' | 'complete' | 'conditions' | 'explain'> & {
  readonly begun: boolean;
};

/** What the plan says to each of several operations that run side by side. */
function turnOf({ kind }: OperationRow, kinds: readonly string[], plan: ClusterPlan): Turn {
  if (kind === 'rotate-ca') {
    // The plan has no word for it once it is over.
    const isOver = !plan.ladder.some(({ name }) => name === CA_RUNG);
    const over = { name: CA_RUNG, state: 'done', message: '' } as const;
    const ladder = isOver ? [...plan.ladder, over] : plan.ladder;
    return { ...plan, ladder, complete: plan.complete && isOver, begun: true };
  }
  const isPaused = plan.conditions.some(({ reason }) => reason === 'Paused');
  const isReady = plan.conditions.some((c) => c.type === 'Ready' && c.status === 'True');
  const hasTalos = isReady && isDone(plan.conditions, 'TalosUpToDate') && !isPaused;
  const ladder = plan.ladder.filter(({ name }) => name !== CA_RUNG);
  // Talos and Kubernetes asked for at once are two operations.
  if (kind === 'upgrade' && kinds.includes('upgrade-kubernetes')) {
    const rungs = ladder.filter(({ name }) => name !== KUBERNETES_RUNG);
    const conditions = plan.conditions.filter(({ type }) => type !== 'KubernetesUpToDate');
    return { ...plan, ladder: rungs, conditions, complete: hasTalos, begun: true };
  }
  const waits = kind === 'upgrade-kubernetes' && kinds.includes('upgrade') && !hasTalos;
  const complete = plan.complete && !(isPaused && OF_TEMPLATE.includes(kind));
  return { ...plan, ladder, complete, begun: !waits };
}

/** The running operation stands where the ladder stands; a delete ends only with the cluster's rows. */
function advance(
  operation: OperationRow,
  plan: Turn,
  cluster: ClusterRow,
  now: Date,
): StatusWrite['operations'] {
  if (operation.kind !== 'delete' && cluster.deleteRequestedAt !== undefined) {
    return [{ ...operation, state: 'Superseded', message: 'the cluster is being deleted' }];
  }
  const failure = abortOf(operation, plan, cluster) ?? failureOf(operation, plan, cluster);
  // What somebody holds was no part of an operation that ends without it.
  const ladder = plan.complete ? plan.ladder.filter((rung) => rung.state === 'done') : plan.ladder;
  const steps = mergeLadder(operation.steps, ladder, now);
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

/** What was asked for before the upgrade was aborted comes to nothing; what is asked for later does not wait for it. */
function abortOf(
  { createdAt }: OperationRow,
  { conditions }: Turn,
  { upgradeHold }: ClusterRow,
): OperationFailure | undefined {
  // Manifests follow the machines: while one is in flight they say nothing of how far the upgrade came.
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

/** Only what no waiting can mend ends an operation. */
function failureOf({ kind }: OperationRow, plan: Turn, before: ClusterRow): OperationFailure | undefined {
  const provisioned = plan.conditions.find((c) => c.type === 'MachinesProvisioned');
  if (provisioned?.reason === 'ProvisioningFailed') {
    return { code: 'PROVISIONING_FAILED', message: provisioned.message };
  }
  const isOld = ({ type, reason }: ConditionDraft): boolean =>
    before.conditions.some((c) => c.type === type && c.reason === reason);
  // An upgrade that halts ends whoever runs then. What is asked for later, a restore above all, is not about it.
  const hadHalted = (c: ConditionDraft): boolean => HALTS.includes(c.reason) && isOld(c);
  const broken = plan.conditions.find(
    (c) => c.status === 'False' && c.reason in UPGRADE_FAILURES && (UPGRADES.includes(kind) || !hadHalted(c)),
  );
  if (broken !== undefined) {
    return { code: UPGRADE_FAILURES[broken.reason] ?? broken.reason, message: broken.message };
  }
  // Nor about what the template has and nobody takes, unless it is the template that changes.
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

/** States of a cluster that serves: while it is made its conditions turn one after another, which its operation shows. */
const LIVING: readonly string[] = ['Ready', 'Upgrading', 'Updating', 'Scaling', 'Degraded'];

/** One line in the timeline for each condition that turned. */
function turns(cluster: ClusterRow, plan: ClusterPlan, conditions: readonly Condition[]): Happening[] {
  const known = new Map(cluster.conditions.map((c) => [c.type, c.status]));
  const turned = conditions.filter(
    ({ type, status }) => type !== 'Ready' && known.has(type) && known.get(type) !== status,
  );
  return !LIVING.includes(cluster.state)
    ? []
    : turned.map(({ type, status, reason, message }) => ({
        type: plan.state === 'Degraded' && status !== 'True' ? 'Warning' : 'Normal',
        // By its own name once it holds: reasons such as Fresh or AllApplied say little without it.
        reason: status === 'True' ? type : reason,
        message,
      }));
}

/** And one for each turn of the summarising condition and of the state. */
function happenings(cluster: ClusterRow, plan: ClusterPlan, conditions: readonly Condition[]): Happening[] {
  return [...turns(cluster, plan, conditions), ...summary(cluster, plan, conditions)];
}

function summary(cluster: ClusterRow, plan: ClusterPlan, conditions: readonly Condition[]): Happening[] {
  const ready = conditions.find((c) => c.type === 'Ready');
  const before = cluster.conditions.find((c) => c.type === 'Ready');
  if (ready === undefined || (plan.state === cluster.state && ready.status === before?.status)) {
    return [];
  }
  const type = plan.state === 'Degraded' ? 'Warning' : 'Normal';
  return [{ type, reason: plan.state, message: ready.message }];
}
