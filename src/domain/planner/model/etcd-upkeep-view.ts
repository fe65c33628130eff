/** The latest round of etcd maintenance. */
export interface EtcdUpkeep {
  readonly cause: 'no-space' | 'fragmentation';
  readonly startedAt: Date;
  /** The time of the latest action. Older facts do not show its result. */
  readonly updatedAt: Date;
  /** The quota that etcd runs with. Recorded with the compaction, which only `no-space` rounds have. */
  readonly quotaBytes?: number;
  /** Members that were asked to defragment. Written before the call, so a failure is not retried in this round. */
  readonly attempted: readonly string[];
  /** The member that has not confirmed its defragmentation. */
  readonly pending?: string | undefined;
  readonly compactionFailed?: boolean;
  /** Set when the round has ended. */
  readonly outcome?: 'done' | 'full';
}
