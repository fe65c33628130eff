/** What a restore drill found in the restored etcd. */
export interface DrilledContent {
  readonly keys: number;
  /** The revision of the last write. */
  readonly revision: number;
}

/** Starts a temporary etcd from a snapshot, to prove that the backup is restorable. */
export abstract class RestoreDrill {
  /** @throws if etcd does not start, or on any other failure. */
  abstract run(snapshot: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<DrilledContent>;
}
