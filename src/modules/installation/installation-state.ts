/** The encryption status of the installation's secrets, which share one key. */
export interface KeyUse {
  readonly keyId: string;
  /** When the oldest secret under this key was encrypted; null if there is none. */
  readonly since: Date | null;
  readonly secrets: number;
  /** The number of secrets still encrypted with another key. */
  readonly behind: number;
}

export abstract class SecretKeyUse {
  abstract count(): Promise<KeyUse>;
}

/** Platform database backups. Each was verified before it was listed. */
export abstract class PlatformBackups {
  /** Returns the backup times, newest first; undefined if no backup store is configured. */
  abstract times(): Promise<readonly Date[] | undefined>;
}

export interface JobCounts {
  readonly waiting: number;
  readonly active: number;
  readonly delayed: number;
}

export interface QueueContents {
  /** By the queue's name. */
  readonly counts: ReadonlyMap<string, JobCounts>;
  readonly schedules: readonly { readonly name: string; readonly everyMs: number; readonly nextAt: Date }[];
}

/** The workers' queues, in Redis or PostgreSQL. */
export abstract class QueueReader {
  abstract readonly names: Readonly<Record<'reconcile' | 'bulk' | 'collection' | 'periodic', string>>;
  abstract read(): Promise<QueueContents>;
}
