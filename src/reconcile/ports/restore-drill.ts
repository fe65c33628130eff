/** What a restore drill found in the restored etcd. */
export interface DrilledContent {
  readonly keys: number;
  /** The revision of the last write. */
  readonly revision: number;
}

/** The snapshot is newer than every installed etcd. */
export interface SkippedDrill {
  /** A minor version, such as `3.7`. */
  readonly needsEtcd: string;
}

/** Starts a temporary etcd from a snapshot, to prove that the backup is restorable. */
export abstract class RestoreDrill {
  /** @throws if etcd does not start, or on any other failure. */
  abstract run(
    snapshot: AsyncIterable<Uint8Array>,
    signal: AbortSignal,
  ): Promise<DrilledContent | SkippedDrill>;
}
