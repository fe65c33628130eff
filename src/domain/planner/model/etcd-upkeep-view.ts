/** The latest round of etcd maintenance. */
export interface EtcdUpkeep {
  readonly cause: 'no-space' | 'fragmentation' | 'request';
  readonly startedAt: Date;
  /** When the latest etcd maintenance action ran. Earlier probes do not show its result. */
  readonly updatedAt: Date;
  /** etcd's effective quota, recorded when it is compacted. Only recovery from a NOSPACE alarm compacts. */
  readonly quotaBytes?: number;
  /** The etcd members that were asked to defragment. Recorded beforehand, so that a round tries each member once. */
  readonly attempted: readonly string[];
  /** The etcd member whose defragmentation is not confirmed yet. */
  readonly pending?: string | undefined;
  readonly compactionFailed?: boolean;
  readonly outcome?: 'done' | 'full';
}
