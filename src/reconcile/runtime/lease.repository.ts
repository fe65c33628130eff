import type { Urgency } from '../../domain/planner/model/plan';
import type { Lease } from './lease';

export type Acquisition =
  | {
      readonly is: 'acquired';
      readonly lease: Lease;
      /** Number of consecutive failed reconciles. */
      readonly failures: number;
      /** The previous owner crashed or lost the database without releasing the lease. Journal rows may be open. */
      readonly takenOver: boolean;
      /** The delay set by the previous reconcile, in milliseconds. A hint shortens it. */
      readonly waitedMs: number;
      /** For how long every reconcile has observed nothing, because its worker lagged. */
      readonly unobservedMs: number | undefined;
      /** For how long its work has waited for a slot. */
      readonly queuedMs: number;
    }
  /** Another worker holds the lease. On release it notices any hint that arrived meanwhile. */
  | { readonly is: 'busy' }
  /** The key is not due: another reconcile already handled it, or a timer fired early. */
  | { readonly is: 'not-due'; readonly dueInMs: number }
  | { readonly is: 'missing' };

export interface Release {
  /** Delay until the next reconcile. A hint received during this reconcile overrides it. */
  readonly dueInMs: number;
  readonly failures: number;
  /** Error text for operators. Not shown to tenants. */
  readonly lastError: string | undefined;
  /** The worker lagged too much to observe the object even once. */
  readonly isUnobserved?: boolean;
  /** That of the latest plan. If there was none, the key keeps its urgency. */
  readonly urgency?: Urgency | undefined;
  /** Its steps still wait for a bulk slot. */
  readonly isQueued?: boolean;
  /** It is watched while it waits for that slot, and needs no other check for this long. */
  readonly checkInMs?: number | undefined;
  /** Nothing is left to do, so later bulk work queues behind its tenant's other work. */
  readonly isSettled?: boolean;
}

/** The `reconcile_keys` table: when each key is due and who holds its lease. Uses the database clock. */
export abstract class LeaseRepository {
  /** Acquires the lease with a new fence if the key is due and not leased. Never waits for a lock. */
  abstract acquire(key: string, owner: string, leaseMs: number): Promise<Acquisition>;
  /** Renews the lease. @returns false if the lease was lost. */
  abstract extend(lease: Lease, leaseMs: number): Promise<boolean>;
  /**
   * @returns milliseconds until the key is due; 0 or less if a hint arrived during the reconcile.
   * @throws FencedOut
   */
  abstract release(lease: Lease, release: Release): Promise<number>;
  /** Deletes the key of a deleted object. */
  abstract forget(lease: Lease): Promise<void>;
  /**
   * Expires all leases of `owner`, whose process must have exited. Increments their fences, so that its in-flight
   * writes are rejected.
   * @returns all keys that are due now, including those whose jobs it had taken but not started.
   */
  abstract revokeAll(owner: string): Promise<string[]>;
}
