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
