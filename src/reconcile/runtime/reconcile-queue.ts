/** Delivers each key to one worker. Jobs may be lost: `reconcile_keys.due_at` is the source of truth. */
export abstract class ReconcileQueue {
  /**
   * Enqueues hints that the keys may be due. Pending hints for one key are deduplicated. A worker reconciles only if
   * `due_at`, which the outbox relay sets first, has passed.
   */
  abstract enqueue(keys: readonly string[]): Promise<void>;
  /** Like `enqueue`, but bypasses deduplication: a job held by a crashed worker would suppress the hint. */
  abstract forceHint(keys: readonly string[]): Promise<void>;
  /** Schedules a hint for the time `at`, replacing the key's earlier scheduled hint. */
  abstract wake(key: string, at: Date): Promise<void>;
  abstract start(consume: (key: string) => Promise<void>): Promise<void>;
  /** Stops consuming, waits for running jobs and closes the connections. */
  abstract stop(): Promise<void>;
}
