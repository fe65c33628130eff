/** What a cluster stores about its backups and restores. */
import { z } from 'zod';
import { TransferProgress } from '../../../backups/transfer-progress';
import { Hold } from '../../../shared/hold';
import type { Stored } from '../../../shared/stored';

export const BackupStatus = z.object({
  /** The newest verified backup of etcd's current history. Right after a restore, that is the restored one. */
  newest: z.object({ id: z.string(), takenAt: z.date() }).optional(),
  /** When the latest backup was finished. */
  verifiedAt: z.date().optional(),
  /** How long the latest successful backup took. */
  tookMs: z.number().optional(),
  /** The number of failed backup attempts since the newest backup. */
  failures: z.number().optional(),
  /** When the latest attempt began and why it failed. A backup clears it. */
  lastFailure: z.object({ at: z.date(), message: z.string() }).optional(),
  /** When the latest failed attempt ended. */
  failedAt: z.date().optional(),
  /** The latest reports of a running backup and of a restore. Only people read them. */
  transfer: TransferProgress.optional(),
  restoreTransfer: TransferProgress.optional(),
  /** The shortest backup interval that the size of etcd allows. */
  minIntervalSeconds: z.number().optional(),
  /** The interval that the latest snapshot's size gives a control plane of several machines by default. */
  defaultIntervalSeconds: z.number().optional(),
  /** When a backup was last requested. Only a backup taken after that time satisfies the request. */
  askedAt: z.date().optional(),
  /** The latest request for a backup before a minor upgrade, such as one to `Kubernetes 1.37`. */
  minorUpgrade: z.object({ goal: z.string(), askedAt: z.date() }).optional(),
  /** The latest request for a backup of the one voter that is left of two. */
  survivor: z.object({ machineId: z.string(), askedAt: z.date() }).optional(),
  /** The latest restore that has ended, and the period whose writes it has discarded. Times are in ISO 8601. */
  lastRestore: z.object({ from: z.string(), until: z.string(), endedAt: z.string() }).optional(),
  /** The latest restore drill, the number of consecutive failed drills, and the etcd version that a skipped one lacked. */
  drill: z.object({ at: z.date(), failures: z.number(), needsEtcd: z.string().optional() }).optional(),
});

export interface BackupView extends Stored<typeof BackupStatus> {
  readonly failures: number;
  /** When the backup that is being taken now began. Its worker ends it if it stops making progress. */
  readonly runningSince?: Date;
}

/** Why a restore cannot read its backup, in words for tenants. */
const ReadFailure = z.object({
  since: z.date(),
  /** When the latest attempt ended. */
  at: z.date(),
  message: z.string(),
  /** The tenant's bucket, the platform's store, or the backup itself. */
  source: z.enum(['bucket', 'store', 'backup']),
});
export type ReadFailure = Stored<typeof ReadFailure>;

export const RestoreView = Hold.extend({
  backupId: z.string(),
  clusterId: z.string(),
  /** When the backup being restored was taken. Later writes to etcd are lost. */
  takenAt: z.date(),
  /** When its backup was first read. The time limit of a restore that has not begun counts from then. */
  preparingSince: z.date().optional(),
  /** When the whole backup was verified. */
  checkedAt: z.date().optional(),
  readFailure: ReadFailure.optional(),
  /** When the restore began to wipe the control plane. Machine state from before then is ignored. */
  begunAt: z.date().optional(),
  /** The backups that were not abandoned when the restore began. */
  formerBackupIds: z.array(z.string()).optional(),
  /** Hostnames of the control-plane machines from before the restore, whose Nodes are still in the backup. */
  formerNodes: z.array(z.string()),
  /** In an automatic rebuild, the request ID of the lost machine, which must be destroyed before the restore begins. */
  replaces: z.string().optional(),
  /** The backup was made by the one voter that is left, so its machine still has the data too. */
  isFromSurvivor: z.literal(true).optional(),
  /** That machine is the only member, and a Talos release has broken it. A new one takes its place, and its disk is kept. */
  leavesRelease: z.literal(true).optional(),
  /** The automatic rebuild that this manual restore replaced. It resumes if the manual restore ends before its wipe. */
  superseded: z.custom<object>().optional(),
  /** The restore comes from a platform backup, so it may have run already. */
  mayHaveEnded: z.literal(true).optional(),
  /** A platform operator requested it, so it is withdrawn if the cluster recovers before the wipe. */
  onlyIfDown: z.literal(true).optional(),
  /** The wipe may begin although the safety backup has failed. */
  allowUnprotected: z.literal(true).optional(),
});
export type RestoreView = Stored<typeof RestoreView>;

export const BACKUP_COLUMNS = { restore: RestoreView };
