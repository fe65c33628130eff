/** Secrets of the platform by name, encrypted at rest. */
export abstract class SecretRepository {
  abstract get(name: string): Promise<Uint8Array | undefined>;
  /** How often it was replaced; undefined: there is no such secret. */
  abstract revisionOf(name: string): Promise<number | undefined>;
  /** Returns the stored value. The first of concurrent writers wins. */
  abstract putIfAbsent(name: string, value: Uint8Array, options?: PutOptions): Promise<Uint8Array>;
  /** Replaces the secret only at that revision, and returns whether it did. */
  abstract replace(name: string, revision: number, value: Uint8Array): Promise<boolean>;
  /** Idempotent. */
  abstract delete(name: string): Promise<void>;
}

export interface PutOptions {
  readonly clusterId?: string;
}
