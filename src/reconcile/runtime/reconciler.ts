import type { Plan, Step } from '../../domain/planner/model/plan';
import type { ObjectWatch } from './idle-watch';
import type { Lease } from './lease';

/** One kind of object that is reconciled: observe -> plan -> status -> execute, by the loop and in this order. */
export interface Reconciler<Snapshot, S extends Step = Step> {
  readonly kind: 'cluster';
  /** Everything the plan needs, read at one point in time; undefined = the object is gone, nothing is left to do. */
  observe(id: string, lease: Lease): Promise<Snapshot | undefined>;
  /** Pure. */
  plan(snapshot: Snapshot): Plan<S>;
  /** Pure: for how many milliseconds, `limitMs` at most, time alone does not change this plan without steps. */
  planValidForMs(plan: Plan<S>, snapshot: Snapshot, limitMs: number): number;
  /**
   * Before any step, so that people see why before they see what. Writes nothing when nothing changed.
   * @returns whether anything did.
   */
  writeStatus(snapshot: Snapshot, plan: Plan<S>, lease: Lease): Promise<boolean>;
  /** Idempotent; makes no decision; every write through FencedWrites. A throw means back-off and a new observation. */
  execute(step: S, snapshot: Snapshot, lease: Lease): Promise<void>;
  /** For the time between passes; undefined: it cannot be looked at without one. */
  watch?(snapshot: Snapshot): Promise<ObjectWatch | undefined>;
  /** Passes fail one after another: shown until a plan needs no step any more. */
  showFailure(error: unknown, lease: Lease): Promise<void>;
}
