/** A planner's result, as plain data: the next steps, the conditions, and what it waits for or refuses. */
import type { ConditionDraft } from '../../shared/condition';
import type { Refusal } from './refusal';
import type { DescribedWait } from './wait';

/** One action on one target. Each step type adds the fields that it needs, so that executing it takes no decisions. */
export interface Step {
  /** The step's stable CamelCase name, such as `ApplyConfig`. */
  readonly type: string;
  /** The name of the object that the step acts on. It must be safe to show to the tenant. */
  readonly target: string;
  /** Why the step is needed, as `cluster explain` shows it. */
  readonly because: string;
  /** A disruptive step runs alone and ends the reconcile, because the next step must be planned from new probes. */
  readonly disruptive: boolean;
  /** How long the step may run, in milliseconds from its start; kept in the journal as `deadline_at`. */
  readonly deadlineMs: number;
  /** The step does not depend on other steps. Adjacent parallel steps may run concurrently. */
  readonly parallel?: boolean;
}

/** The output of `cluster explain`: what happens next, what waits and what is refused. */
export interface Explain {
  readonly summary: string;
  readonly next: readonly Pick<Step, 'type' | 'target' | 'because'>[];
  readonly waiting: readonly DescribedWait[];
  readonly refused: readonly Refusal[];
}

/**
 * Urgent work goes before bulk work, and neither takes the other's slots. An object with `bulk-with-checks` is still
 * observed as urgent work, once a minute and after each change.
 */
export type Urgency = 'urgent' | 'bulk-with-checks' | 'bulk';

export interface Plan<S extends Step = Step> {
  /** The steps to run in this reconcile, in order. */
  readonly steps: readonly S[];
  readonly conditions: readonly ConditionDraft[];
  readonly state: string;
  readonly explain: Explain;
  /** Delay until the next reconcile. If undefined, only a change or the periodic resync triggers one. */
  readonly requeueAfterMs: number | undefined;
  /** The upper limit of the delay between reconciles, which grows while nothing changes. If absent, the delay is fixed. */
  readonly longestWaitMs?: number;
  /** How long the object gets only cheap health probes, while it is idle or its steps are queued. If absent, it gets none. */
  readonly watchedForMs?: number;
  /** Applies to the steps and to the next reconcile. If absent, they are urgent. */
  readonly urgency?: Urgency;
}
