/** Records the planner's snapshot and its plan with placeholders, and plans again from such a record. */
import { currentFingerprint } from '../planner/autoscaling/plan-pool-nodes';
import type { ClusterPlan } from '../planner/model/cluster-plan';
import type { ClusterSnapshot } from '../planner/model/cluster-snapshot';
import type { ClusterStep } from '../planner/model/cluster-step';
import { planCluster } from '../planner/plan-cluster';
import { applyAllowList, NAME, parseWithDates, VALUE, WORD, type Rule, type SomeFields } from './allow-list';
import type { Placeholders } from './placeholders';
import { SNAPSHOT_FIELDS } from './snapshot-fields';
import { NAMED_TARGET, TARGET } from './snapshot-rules';

const STEPS_ON_ETCD: readonly ClusterStep['type'][] = [
  'BeginEtcdUpkeep',
  'CompactEtcd',
  'DisarmEtcdAlarm',
  'EndEtcdUpkeep',
];

const isOnEtcd = (step: ClusterStep): boolean =>
  step.type === 'EndRequest' ? step.kind === 'defragment' : STEPS_ON_ETCD.includes(step.type);

const STEP: Rule = (step, placeholders) => {
  const fields: SomeFields<ClusterStep> = {
    type: WORD,
    target: isOnEtcd(step as ClusterStep) ? TARGET : NAMED_TARGET,
    disruptive: VALUE,
    machineId: NAME,
    viaMachineId: NAME,
    memberId: NAME,
    requestId: NAME,
    setId: NAME,
    replicas: VALUE,
  };
  return applyAllowList(fields, step, placeholders);
};

/** What a replay must reproduce. */
const PLAN_FIELDS: SomeFields<ClusterPlan> = {
  state: WORD,
  steps: STEP,
  conditions: { type: WORD, status: WORD, reason: WORD },
};

export interface RecordedDecision {
  readonly snapshot: unknown;
  /** The plan for the real snapshot. Null if the planner failed. */
  readonly plan: unknown;
}

function planOf(snapshot: ClusterSnapshot): ClusterPlan | null {
  try {
    return planCluster(snapshot);
  } catch {
    // The replay throws the same error, and this one may quote the tenant's text.
    return null;
  }
}

export function recordDecision(snapshot: ClusterSnapshot, placeholders: Placeholders): RecordedDecision {
  return {
    snapshot: withFingerprint(snapshot, applyAllowList(SNAPSHOT_FIELDS, snapshot, placeholders)),
    plan: applyAllowList(PLAN_FIELDS, planOf(snapshot), placeholders),
  };
}

const readSnapshot = (recorded: unknown): ClusterSnapshot =>
  parseWithDates(JSON.stringify(recorded)) as ClusterSnapshot;

/** The stored fingerprint of the workers' Nodes is made of names. If it is current, it is computed again from placeholders. */
function withFingerprint(real: ClusterSnapshot, recorded: unknown): unknown {
  const stored = real.cluster.poolNodes?.fingerprint;
  if (stored === undefined || stored !== currentFingerprint(real)) {
    return recorded;
  }
  const { cluster, ...rest } = recorded as ClusterSnapshot;
  const fingerprint = currentFingerprint(readSnapshot(recorded));
  return { ...rest, cluster: { ...cluster, poolNodes: { ...cluster.poolNodes, fingerprint } } };
}

export interface Replay {
  readonly plan: ClusterPlan;
  /** The new plan, with the fields of the recorded one. */
  readonly outline: unknown;
}

const unchanged = (text: string): string => text;

export function replayDecision({ snapshot }: RecordedDecision): Replay {
  const plan = planCluster(readSnapshot(snapshot));
  const outline = applyAllowList(PLAN_FIELDS, plan, {
    name: unchanged,
    address: unchanged,
    message: unchanged,
  });
  return { plan, outline };
}
