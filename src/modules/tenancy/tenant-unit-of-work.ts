/** All tenant data is accessed through a TenantTx: one transaction of one tenant. */

declare const brand: unique symbol;

/** A transaction that sees the rows of one tenant and no others. */
export interface TenantTx {
  readonly tenantId: string;
  readonly [brand]: true;
}

export abstract class TenantUnitOfWork {
  /** Runs `work` in one tenant transaction, without retries: a conflict throws `stale`. Make no network calls in it. */
  abstract run<T>(tenantId: string, work: (tx: TenantTx) => Promise<T>): Promise<T>;
}
