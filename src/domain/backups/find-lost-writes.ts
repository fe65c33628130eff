/** A restore that has ended, and the period whose writes it has discarded. Times are in ISO 8601. */
export interface LastRestore {
  readonly from: string;
  readonly until: string;
  readonly endedAt: string;
}

/** A backup from before the cluster's creation is another cluster's, and a copy has lost nothing. */
export function findLostWrites(
  lastRestore: LastRestore | undefined,
  createdAt: Date,
): LastRestore | undefined {
  return lastRestore !== undefined && new Date(lastRestore.from) >= createdAt ? lastRestore : undefined;
}
