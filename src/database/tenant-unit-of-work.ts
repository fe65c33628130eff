/** All tenant data is accessed through a TenantTx, one transaction of one tenant, or a TenantReader. */

declare const brand: unique symbol;
declare const readerBrand: unique symbol;

/** Reads the rows of one tenant and no others. */
export interface TenantReader {
  readonly tenantId: string;
  readonly [readerBrand]: true;
}

/** A transaction that sees the rows of one tenant and no others. */
export interface TenantTx extends TenantReader {
  readonly [brand]: true;
}

export abstract class TenantUnitOfWork {
  /** Runs `work` in one tenant transaction, without retries: a conflict throws `stale`. Make no network calls in it. */
  abstract run<T>(tenantId: string, work: (tx: TenantTx) => Promise<T>): Promise<T>;
  /** For frequent queries of one statement. Each runs in its own read-only transaction, in one round trip. */
  abstract reader(tenantId: string): TenantReader;
}
