import { AsyncLocalStorage } from 'node:async_hooks';
import type { TenantTx } from './tenant-unit-of-work';

/** Work that commits together with each writing transaction of a request. If it throws, the transaction rolls back. */
export interface BeforeCommit {
  /** The tenant whose rows `run` sees. The request's transaction may have been another tenant's. */
  readonly tenantId: string;
  /** False once the request has ended: background work that it started is not part of it. */
  readonly isActive: () => boolean;
  readonly run: (tx: TenantTx) => Promise<void>;
}

const storage = new AsyncLocalStorage<BeforeCommit>();

export function withBeforeCommit<T>(hook: BeforeCommit, work: () => T): T {
  return storage.run(hook, work);
}

export function currentBeforeCommit(): BeforeCommit | undefined {
  const hook = storage.getStore();
  return hook?.isActive() === true ? hook : undefined;
}
