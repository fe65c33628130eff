/** The cluster planner's result: steps, the tenant's view of the machines, and operation progress. */
import { z } from 'zod';
import type { Work } from '../../operations/operation-step';
import type { ConditionDraft } from '../../shared/condition';
import type { ClusterStep } from './cluster-step';
import type { Explain, Plan } from './plan';
import { Remedy } from './remedy';
import type { ActionKey, Verdict } from './verdict';
import type { Wait, WaitCause } from './wait';
import { word, type Stored } from '../../shared/stored';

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

/** The tenant's view of a machine, without its address or provider. */
export interface MachineProjection {
  /** The machine ID that the tenant sees: that of the machine's request, or its own if it has no request. */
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
  readonly verdict: Verdict;
  /** All requested work on the cluster is done, except for work that is blocked or that a user paused or locked. */
  readonly complete: boolean;
  /** Names the machines that lack a part of the template although the plan is complete. */
  readonly leftOut?: string | undefined;
  readonly progress: readonly Work[];
  readonly machines: readonly MachineProjection[];
  readonly stuck: readonly StuckObject[];
  readonly neededActions: readonly NeededAction[];
  /** The machine sets that have a replacement which is not healthy yet. */
  readonly replacingSetIds: readonly string[];
  /** A pause, a freeze or a platform restore withholds steps. */
  readonly isWithheld?: true;
}

/** A wait that only a person can end. */
export interface NeededAction extends ActionKey {
  readonly notifyAfterMs: number;
  /** It needs a person only because it has lasted, which a withheld step can cause too. */
  readonly isTimed: boolean;
  /** Set if the wait is stuck because it has lasted for `limitMs`, including any time under a hold. */
  readonly overdue?: { readonly since: Date; readonly limitMs: number };
  /** The ID of the machine set whose next replacement tries again. */
  readonly retriedIn?: string | undefined;
  /** The wait and its remedy, for the tenant. */
  readonly message: string;
}

export interface Contribution {
  readonly steps: readonly ClusterStep[];
  readonly waiting: readonly Wait[];
  readonly refused?: Explain['refused'];
}

export const NOTHING: Contribution = { steps: [], waiting: [] };

export const joinContributions = (parts: readonly Contribution[]): Contribution => ({
  steps: parts.flatMap((p) => p.steps),
  waiting: parts.flatMap((p) => p.waiting),
  refused: parts.flatMap((p) => p.refused ?? []),
});

export const StuckObject = Remedy.extend({
  cause: word<WaitCause>(),
  message: z.string(),
  operatorMessage: z.string().optional(),
  kind: z.enum(['Cluster', 'Machine', 'MachineRequest']),
  name: z.string(),
  /** A stable CamelCase name for what the stuck object waits for. It is the cause, or a name from before there were causes. */
  waitsFor: z.string(),
  since: z.date(),
  /** A user can force the stuck machine's deletion without waiting for its provider. */
  forceable: z.boolean(),
  /** Only a platform operator can force it, even if the machine is a tenant's worker. */
  ofPlatform: z.literal(true).optional(),
});
export type StuckObject = Stored<typeof StuckObject>;
export const StuckObjects = z.array(StuckObject);

/**
 * The output of a planner that may disrupt the control plane. Its steps run only if it is the one chosen, and at most
 * one of them is disruptive.
 */
export interface Decision extends Contribution {
  /** Describes a disruption whose outcome is not known yet. It blocks every other planner. */
  readonly inFlight?: string;
  /** Why planners of lower priority must wait, although this planner has no steps to run. */
  readonly holds?: string;
  /** Steps that only record progress and disrupt nothing. They run whichever planner is chosen. */
  readonly followUps?: readonly ClusterStep[];
}

export const waitFor = (wait: Wait): Contribution => ({ steps: [], waiting: [wait] });
