/** Secrets of the platform by name, encrypted at rest. */
export abstract class SecretRepository {
  abstract get(name: string): Promise<Uint8Array | undefined>;
  /** How often the secret was replaced; undefined if it does not exist. */
  abstract revisionOf(name: string): Promise<number | undefined>;
  /** Stores a secret unless it exists, and returns the stored value. */
  abstract putIfAbsent(name: string, value: Uint8Array, options?: PutOptions): Promise<Uint8Array>;
  /** Replaces the secret only at that revision, and returns whether it did. */
  abstract replace(name: string, revision: number, value: Uint8Array): Promise<boolean>;
  /** Deletes the secret if it exists. */
  abstract delete(name: string): Promise<void>;
}

export interface PutOptions {
  readonly clusterId?: string;
}
