import type { Plan, Step } from '../../domain/planner/model/plan';
import type { ObjectWatch } from './idle-watch';
import type { Lease } from './lease';

/** The time that the object has lost through no fault of its own. */
export interface Delays {
  /** For how long every earlier attempt has ended with `WorkerLags`. */
  readonly unobservedMs?: number | undefined;
  /** For how long its work has waited for a slot. */
  readonly queuedMs?: number | undefined;
}

/** Reconciles one kind of object. The loop calls observe, plan, writeStatus and execute in that order. */
export interface Reconciler<Snapshot, S extends Step = Step> {
  readonly kind: 'cluster';
  /**
   * Reads a snapshot of everything the planner needs. Returns undefined if the object was deleted.
   * @throws WorkerLags if a part of it is missing, because nothing is planned on older evidence.
   */
  observe(id: string, lease: Lease, delays?: Delays): Promise<Snapshot | undefined>;
  /** Planning must be a pure function of the snapshot. */
  plan(snapshot: Snapshot): Plan<S>;
  /** Milliseconds, at most `limitMs`, until time alone would change a plan that has no steps. Pure. */
  planValidForMs(plan: Plan<S>, snapshot: Snapshot, limitMs: number): number;
  /**
   * Writes the status before any step runs, so that users see the reason before the action.
   * @returns false if the status is unchanged and nothing was written.
   */
  writeStatus(snapshot: Snapshot, plan: Plan<S>, lease: Lease): Promise<boolean>;
  /** Executes a step idempotently, without decisions, writing only through FencedWrites. An error causes backoff. */
  execute(step: S, snapshot: Snapshot, lease: Lease): Promise<void>;
  /** Creates the health probe used between reconciles. Returns undefined if only a reconcile can check the object. */
  watch?(snapshot: Snapshot): Promise<ObjectWatch | undefined>;
  /** Reports repeated reconcile failures in the status, until a plan has no more steps. */
  showFailure(error: unknown, lease: Lease): Promise<void>;
}
