/** Backup schedules, claims and stored backups, across tenants. */
import type { DueBackup } from '../../domain/backups/choose-backups';
import type { BackupSource } from '../../domain/backups/order-sources';
import type { ClusterBackup } from '../../domain/backups/thin-backups';
import type { TransferProgress } from '../../domain/backups/transfer-progress';
import type { DrilledContent, SkippedDrill } from '../ports/restore-drill';
import type { BackupName, StoredSnapshot } from './backup-archive';

export const BACKUP_REASONS = [
  'schedule',
  'request',
  'upgrade',
  'minor-upgrade',
  'deletion',
  'restore',
] as const;
export type BackupReason = (typeof BACKUP_REASONS)[number];

export interface DueSchedule extends DueBackup {
  /** The backup goes to a tenant's bucket, which may be slow or hang. */
  readonly external: boolean;
}

export interface BackupTask {
  readonly clusterId: string;
  readonly tenantId: string;
  readonly clusterName: string;
  readonly managed: boolean;
  /** A fencing token. It changes with each claim, so the previous holder cannot write. */
  readonly claim: string;
  readonly reason: BackupReason;
  readonly failures: number;
  /** 0 disables scheduled backups. */
  readonly wantedSeconds: number;
  /** The shortest interval that etcd's size allows; 0 if there is no limit. */
  readonly minIntervalSeconds: number;
  /** Versions have no `v` prefix. */
  readonly talosVersion: string;
  readonly kubernetesVersion: string;
  readonly machines: readonly (BackupSource & {
    readonly talosEndpoint: string;
    readonly kubernetesEndpoint: string;
  })[];
}

export interface TakenBackup extends StoredSnapshot {
  readonly id: string;
  /** The backup contains all etcd writes before this time. */
  readonly takenAt: Date;
  readonly verifiedAt: Date;
  readonly minIntervalSeconds: number;
}

export interface FailedBackup {
  /** Error text for operators; may contain addresses. */
  readonly error: string;
  /** When the attempt began, and why it failed in words for tenants. Absent if it was only interrupted. */
  readonly cause?: { readonly at: Date; readonly message: string };
  /** When the attempt ended. */
  readonly failedAt: Date;
  /** Consecutive failures, including this one. Interruptions do not count. */
  readonly failures: number;
  readonly dueAt: Date;
}

export interface StoredBackup extends BackupName {
  readonly tenantId: string;
  readonly takenAt: Date;
  readonly sha256: string;
}

export abstract class BackupScheduleRepository {
  /** Creates backup schedules for bootstrapped clusters, and marks those of deleted clusters. */
  abstract keepSchedules(now: Date): Promise<void>;
  /** Lists due backups, most overdue first, with a limit per tenant. */
  abstract listDue(now: Date): Promise<DueSchedule[]>;
  /** Returns undefined if another process claimed the backup first. */
  abstract claim(clusterId: string, now: Date, until: Date): Promise<BackupTask | undefined>;
  /** Renews the claim, and shows the progress. @returns false if the claim was lost. */
  abstract extend(task: BackupTask, until: Date, progress: TransferProgress): Promise<boolean>;
  /** Call before writing a backup. Schedules the deletion of anything an earlier attempt left in the store. */
  abstract begin(task: BackupTask, backupId: string): Promise<void>;
  /** Records the finished backup. @returns false, without writing, if the claim was lost. */
  abstract succeed(task: BackupTask, backup: TakenBackup, dueAt: Date | undefined): Promise<boolean>;
  abstract fail(task: BackupTask, failure: FailedBackup): Promise<void>;

  /**
   * Claims the backup most overdue for verification, until `again`. Skips tenant buckets: reads cost the tenant money, and
   * may hang.
   */
  abstract claimReading(now: Date, again: Date): Promise<StoredBackup | undefined>;
  /** Records a verification. `broken` says why the backup is unusable; a successful read clears it. */
  abstract endReading(backup: StoredBackup, at: Date, next: Date, broken?: string): Promise<void>;
  /** Claims the newest intact backup of the cluster that has waited longest for a restore drill. */
  abstract claimDrill(now: Date, again: Date): Promise<StoredBackup | undefined>;
  /** Records a restore drill. `result` is undefined if it failed. A skipped drill is neither a pass nor a failure. */
  abstract endDrill(
    backup: StoredBackup,
    at: Date,
    next: Date,
    result?: DrilledContent | SkippedDrill,
  ): Promise<void>;

  abstract listKept(clusterId: string): Promise<(ClusterBackup & { readonly abandoned: boolean })[]>;
  /** Hides the backups from listings and schedules their deletion. */
  abstract retire(ids: readonly string[], at: Date): Promise<void>;
  /** Backups due for deletion that no restore needs. */
  abstract listRetired(now: Date): Promise<BackupName[]>;
  abstract forget(backupId: string): Promise<void>;
  /** Reports that a tenant's bucket keeps these backups of one cluster from being deleted. `why` is for the tenant. */
  abstract recordUndeleted(backupIds: readonly string[], why: string, at: Date): Promise<void>;
  /** Keeps a long gap since the last call, which is downtime or a step of the clock, from counting as retention. */
  abstract watchRetention(now: Date): Promise<void>;
  /** Deleted clusters whose retention has ended and that no restore needs. */
  abstract listForgotten(goneBefore: Date): Promise<string[]>;
  abstract forgetCluster(clusterId: string): Promise<void>;
}
