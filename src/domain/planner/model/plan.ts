/** A planner's result, as plain data: the next steps, the conditions, and what it waits for or refuses. */
import type { ConditionDraft } from '../../shared/condition';

/** One action on one target. A planner extends it with what the action needs; `execute` decides nothing. */
export interface Step {
  /** The step's stable CamelCase name, such as `ApplyConfig`. */
  readonly type: string;
  /** The name of the object acted on. Must be safe to show to the tenant. */
  readonly target: string;
  /** Why the step is needed, for `cluster explain`. */
  readonly because: string;
  /** A disruptive step runs alone and ends the reconcile, because the next one needs a new observation. */
  readonly disruptive: boolean;
  /** How long the step may run, in milliseconds from its start; kept in the journal as `deadline_at`. */
  readonly deadlineMs: number;
  /** The step is independent of the others. Adjacent parallel steps may run concurrently. */
  readonly parallel?: boolean;
}

export interface Refusal {
  readonly action: string;
  readonly target: string;
  readonly reason: string;
  /** The numbers behind the refusal, such as `{n: 3, healthy: 2, quorum: 2}`. */
  readonly arithmetic?: Readonly<Record<string, unknown>>;
}

/** The output of `cluster explain`: what happens next, what waits and what is refused. */
export interface Explain {
  readonly summary: string;
  readonly next: readonly Pick<Step, 'type' | 'target' | 'because'>[];
  readonly waiting: readonly { readonly on: string; readonly message: string }[];
  readonly refused: readonly Refusal[];
}

export interface Plan<S extends Step = Step> {
  /** The steps, in execution order. */
  readonly steps: readonly S[];
  readonly conditions: readonly ConditionDraft[];
  readonly state: string;
  readonly explain: Explain;
  /** Delay until the next reconcile. If undefined, only a change or the periodic resync triggers one. */
  readonly requeueAfterMs: number | undefined;
  /** Upper limit of the requeue delay, which backs off while nothing changes. Absent means no backoff. */
  readonly longestWaitMs?: number;
  /** How long cheap health probes may replace full reconciles. Absent means never. */
  readonly watchedForMs?: number;
}
