/** The latest round of etcd maintenance. */
export interface EtcdUpkeep {
  readonly cause: 'no-space' | 'fragmentation';
  readonly startedAt: Date;
  /** Time of the latest maintenance action. Earlier probes do not show its result. */
  readonly updatedAt: Date;
  /** etcd's effective quota, recorded at compaction. Only `no-space` rounds compact. */
  readonly quotaBytes?: number;
  /** Members that were asked to defragment. Written before the call, so a failure is not retried in this round. */
  readonly attempted: readonly string[];
  /** The member that has not confirmed its defragmentation. */
  readonly pending?: string | undefined;
  readonly compactionFailed?: boolean;
  readonly outcome?: 'done' | 'full';
}
