import type { Lease } from './lease';

declare const brand: unique symbol;

/** A system-role transaction that has locked the lease's row. Only FencedWrites creates one. */
export interface SystemTx {
  readonly lease: Lease;
  readonly [brand]: true;
}

/** Reconcilers write only through this port: a write commits only while the caller still holds its lease. */
export abstract class FencedWrites {
  /**
   * Runs `work` in one transaction that no takeover can overlap.
   * Adapters get the Prisma client of the transaction with `systemClientOf(tx)`. No network call inside `work`.
   * @throws FencedOut when the lease is held by another owner or fence, or by nobody.
   */
  abstract run<T>(lease: Lease, work: (tx: SystemTx) => Promise<T>): Promise<T>;
}
