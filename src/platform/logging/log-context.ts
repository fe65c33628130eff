import { AsyncLocalStorage } from 'node:async_hooks';

/** Fields added to every log line of the current work. */
export interface LogContext {
  readonly requestId?: string;
  /** The tenant's ID, never its name. */
  readonly tenant?: string;
  /** The kind of object being reconciled, such as `cluster`. */
  readonly kind?: string;
  /** The reconcile key, such as `cluster:<id>`. */
  readonly key?: string;
}

const storage = new AsyncLocalStorage<LogContext>();

/** Runs `work` with extra log fields, which override those of an outer context. */
export function withLogContext<T>(fields: LogContext, work: () => T): T {
  return storage.run({ ...storage.getStore(), ...fields }, work);
}

export function currentLogContext(): LogContext {
  return storage.getStore() ?? {};
}
