export const WORK_CLASSES = ['urgent', 'bulk'] as const;
/** Each class has its own queue and slots, so that neither can starve the other. */
export type WorkClass = (typeof WORK_CLASSES)[number];

export interface QueuePlace {
  readonly workClass: WorkClass;
  /** Its rank among its tenant's keys of that class. Lower turns run first, so tenants alternate. */
  readonly turn: number;
}

export interface QueuePlaces {
  /** Undefined if the key does not exist. */
  placeOf(key: string): Promise<QueuePlace | undefined>;
}

/** Delivers each key to one worker. Jobs may be lost: `reconcile_keys.due_at` is the source of truth. */
export abstract class ReconcileQueue {
  /**
   * Enqueues hints that the keys may be due. Pending hints for one key and place are deduplicated. A worker reconciles
   * only if `due_at`, which the outbox relay sets first, has passed.
   */
  abstract enqueue(keys: readonly string[]): Promise<void>;
  /** Like `enqueue`, but bypasses deduplication: a job held by a crashed worker would suppress the hint. */
  abstract forceHint(keys: readonly string[]): Promise<void>;
  /** Schedules a hint for the time `at`, replacing the key's earlier scheduled hint for that place. */
  abstract wake(key: string, at: Date): Promise<void>;
  /** A job keeps its slot until `consume` resolves. */
  abstract start(consume: (key: string, workClass: WorkClass) => Promise<void>): Promise<void>;
  /** Sets how many bulk jobs this process takes at once. */
  abstract limitBulk(slots: number): void;
  /** Takes no more jobs, and waits for those that are running. Hints can still be sent. */
  abstract stopConsuming(): Promise<void>;
  /** Stops consuming, and closes the connections. */
  abstract stop(): Promise<void>;
}
