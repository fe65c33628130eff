/** The cluster planner's result: steps, the tenant's view of the machines, and operation progress. */
import type { ConditionDraft } from '../../shared/condition';
import type { ClusterStep } from './cluster-step';
import type { Explain, Plan } from './plan';

export const CLUSTER_STATES = [
  'Pending',
  'Provisioning',
  'Ready',
  'Upgrading',
  'Updating',
  'Scaling',
  'Degraded',
  'Deleting',
] as const;
export type ClusterState = (typeof CLUSTER_STATES)[number];

/** A stage of the progress that `--wait` shows. */
export interface ProgressStage {
  readonly name: string;
  readonly state: 'pending' | 'running' | 'done';
  readonly message: string;
}

/** The tenant's view of a machine, without its address or provider. */
export interface MachineProjection {
  /** The ID of the machine's request, or of the machine if it has none. */
  readonly id: string;
  readonly setName: string;
  readonly name: string;
  readonly role: 'control-plane' | 'worker';
  readonly managed: boolean;
  readonly state: string;
  readonly ready: boolean;
  readonly talosVersion?: string;
  /** The version of the machine's oldest Kubernetes component. */
  readonly kubernetesVersion?: string;
  readonly message: string;
  readonly conditions: readonly ConditionDraft[];
}

export interface ClusterPlan extends Plan<ClusterStep> {
  readonly state: ClusterState;
  /** All requested work is done, except for work that is blocked or held by a user. */
  readonly complete: boolean;
  readonly progress: readonly ProgressStage[];
  readonly machines: readonly MachineProjection[];
  readonly stuck: readonly StuckObject[];
}

export interface Contribution {
  readonly steps: readonly ClusterStep[];
  readonly waiting: Explain['waiting'];
  readonly refused?: Explain['refused'];
}

export const NOTHING: Contribution = { steps: [], waiting: [] };

export const joinContributions = (parts: readonly Contribution[]): Contribution => ({
  steps: parts.flatMap((p) => p.steps),
  waiting: parts.flatMap((p) => p.waiting),
  refused: parts.flatMap((p) => p.refused ?? []),
});

export interface StuckObject {
  readonly kind: 'Cluster' | 'Machine' | 'MachineRequest';
  readonly name: string;
  /** A stable CamelCase name for what the object waits for. */
  readonly waitsFor: string;
  readonly since: Date;
  readonly message: string;
  /** The suggested fix for the stuck object, including any data loss. */
  readonly action: string;
  /** Deletion can be forced without waiting for the provider. */
  readonly forceable: boolean;
}

/**
 * The output of a planner in the disruption table. Its steps run only if it is chosen, at most one of them
 * disruptive.
 */
export interface Decision extends Contribution {
  /** Describes a disruption whose outcome is not known yet. It blocks every other planner. */
  readonly inFlight?: string;
  /** Why lower-priority planners must wait although this one has no steps. */
  readonly holds?: string;
  /** Non-disruptive bookkeeping steps, which run whichever planner is chosen. */
  readonly followUps?: readonly ClusterStep[];
}
