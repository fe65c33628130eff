/**
 * A command reads across tenants while its own transaction holds a cluster's lock. Reconciles that wait for that lock can
 * fill the system pool, and then neither could go on. The pool therefore has one more connection for such reads.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { Pool, type PoolClient, type PoolConfig } from 'pg';

type Connected = (error: Error | undefined, client: PoolClient | undefined, done: () => void) => void;

const storage = new AsyncLocalStorage<{ isOpen: boolean }>();

/** Lets `work` use the reserve. Background work that it starts loses that right when it ends. */
export async function withReserve<T>(work: () => Promise<T>): Promise<T> {
  const access = { isOpen: true };
  try {
    return await storage.run(access, work);
  } finally {
    access.isOpen = false;
  }
}

export class PoolWithReserve extends Pool {
  private readonly reserve: Pool;

  constructor(config: PoolConfig) {
    super(config);
    // A pool discards an idle connection that fails.
    this.reserve = new Pool({ ...config, max: 1 }).on('error', () => undefined);
  }

  override connect(): Promise<PoolClient>;
  override connect(callback: Connected): void;
  override connect(callback?: Connected): Promise<PoolClient> | void {
    // Only single statements pass a callback. A transaction on the reserve could wait for a statement that needs it.
    if (callback === undefined) {
      return super.connect();
    }
    const isFull = this.totalCount - this.idleCount + this.waitingCount >= this.options.max;
    return isFull && storage.getStore()?.isOpen === true
      ? this.reserve.connect(callback)
      : super.connect(callback);
  }

  override async end(): Promise<void> {
    await Promise.all([super.end(), this.reserve.end()]);
  }
}
