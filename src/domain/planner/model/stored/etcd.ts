/** What a cluster stores about etcd's members and its upkeep. */
import { z } from 'zod';
import { Hold } from '../../../shared/hold';
import type { Stored } from '../../../shared/stored';

export const MembershipChange = z.object({
  /** The etcd member to remove, as 16 hex digits. */
  memberId: z.string(),
  sentAt: z.date(),
});
export type MembershipChange = Stored<typeof MembershipChange>;

export const StrayMember = z.object({
  memberId: z.string(),
  since: z.date(),
});
export type StrayMember = Stored<typeof StrayMember>;

/** The latest round of etcd maintenance. */
export const EtcdUpkeep = z.object({
  cause: z.enum(['no-space', 'fragmentation', 'request']),
  startedAt: z.date(),
  /** When the latest etcd maintenance action ran. Earlier probes do not show its result. */
  updatedAt: z.date(),
  /** etcd's effective quota, recorded when it is compacted. Only recovery from a NOSPACE alarm compacts. */
  quotaBytes: z.number().optional(),
  /** The etcd members that were asked to defragment. Recorded beforehand, so that a round tries each member once. */
  attempted: z.array(z.string()),
  /** The etcd member whose defragmentation is not confirmed yet. */
  pending: z.string().optional(),
  compactionFailed: z.boolean().optional(),
  /** When the round cancelled a running backup, whose worker takes a moment to close its snapshot. */
  backupCancelledAt: z.date().optional(),
  outcome: z.enum(['done', 'full']).optional(),
});
export type EtcdUpkeep = Stored<typeof EtcdUpkeep>;

export const Strays = z.array(StrayMember);

export const ETCD_COLUMNS = {
  /** The latest etcd membership change, recorded before it is sent. */
  membershipChange: MembershipChange,
  etcdUpkeep: EtcdUpkeep,
  defragmentRequest: Hold,
};
