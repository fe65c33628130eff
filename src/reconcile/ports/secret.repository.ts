/** Secrets of the platform by name, encrypted at rest. */
export abstract class SecretRepository {
  abstract get(name: string): Promise<Uint8Array | undefined>;
  /** How often it was replaced; undefined: there is no such secret. */
  abstract revisionOf(name: string): Promise<number | undefined>;
  /** Answers what is stored afterwards: of several that race, the first one's value. */
  abstract putIfAbsent(name: string, value: Uint8Array, options?: PutOptions): Promise<Uint8Array>;
  /** Unless it has another revision than that one; answers whether it was done. */
  abstract replace(name: string, revision: number, value: Uint8Array): Promise<boolean>;
  /** Idempotent. */
  abstract delete(name: string): Promise<void>;
}

export interface PutOptions {
  readonly clusterId?: string;
}
