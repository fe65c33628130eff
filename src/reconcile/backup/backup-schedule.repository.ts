/** Backup schedules, claims and stored backups, across tenants. */
import type { DueBackup } from '../../domain/backup/choose-backups';
import type { BackupSource } from '../../domain/backup/order-sources';
import type { KeptBackup } from '../../domain/backup/retain-backups';
import type { DrilledContent } from '../ports/restore-drill';
import type { BackupName, StoredSnapshot } from './backup-archive';

export const BACKUP_REASONS = ['schedule', 'request', 'upgrade', 'deletion'] as const;
export type BackupReason = (typeof BACKUP_REASONS)[number];

export interface DueTurn extends DueBackup {
  /** It goes to a tenant's bucket, which may be slow or hang. */
  readonly away: boolean;
}

/** A backup claimed by this process. */
export interface BackupTask {
  readonly clusterId: string;
  readonly tenantId: string;
  readonly clusterName: string;
  /** The control plane is managed. */
  readonly managed: boolean;
  /** Changes with each claim, which fences out the previous holder. */
  readonly claim: string;
  readonly reason: BackupReason;
  readonly failures: number;
  /** 0: only on request. */
  readonly intervalMs: number;
  /** Without v. */
  readonly talosVersion: string;
  readonly kubernetesVersion: string;
  readonly machines: readonly (BackupSource & {
    readonly talosEndpoint: string;
    readonly kubernetesEndpoint: string;
  })[];
}

export interface TakenBackup extends StoredSnapshot {
  readonly id: string;
  /** The backup contains all writes before this time. */
  readonly takenAt: Date;
  readonly verifiedAt: Date;
}

export interface FailedBackup {
  /** For operators: may name addresses. */
  readonly error: string;
  /** Consecutive failures, including this one. Interruptions do not count. */
  readonly failures: number;
  readonly dueAt: Date;
}

/** A stored backup to verify. */
export interface StoredBackup extends BackupName {
  readonly tenantId: string;
  readonly takenAt: Date;
  /** Hex. */
  readonly sha256: string;
}

export abstract class BackupScheduleRepository {
  /** Creates schedules for bootstrapped clusters, and marks deleted ones. */
  abstract keepSchedules(now: Date): Promise<void>;
  /** Most overdue first, with a limit per tenant. */
  abstract listDue(now: Date): Promise<DueTurn[]>;
  /** Undefined: another process was faster. */
  abstract claim(clusterId: string, now: Date, until: Date): Promise<BackupTask | undefined>;
  /** @returns false if the claim was lost. */
  abstract extend(task: BackupTask, until: Date): Promise<boolean>;
  /** Before the first byte is written. Retires what an earlier attempt may have left in the store. */
  abstract begin(task: BackupTask, backupId: string): Promise<void>;
  /**
   * Lists the backup.
   * @returns false, without writing, if the claim was lost.
   */
  abstract succeed(task: BackupTask, backup: TakenBackup, dueAt: Date | undefined): Promise<boolean>;
  abstract fail(task: BackupTask, failure: FailedBackup): Promise<void>;

  /**
   * Claims the backup most overdue for verification, until `again`. Skips tenant buckets: reads cost the tenant money, and
   * may hang.
   */
  abstract claimReading(now: Date, again: Date): Promise<StoredBackup | undefined>;
  /** `broken` says why it cannot be restored. A successful read clears an earlier mark. */
  abstract endReading(backup: StoredBackup, at: Date, next: Date, broken?: string): Promise<void>;
  /** The newest good one of the cluster that has waited longest for its drill. */
  abstract claimDrill(now: Date, again: Date): Promise<StoredBackup | undefined>;
  /** `found` is the restored etcd's content; undefined if the drill failed. */
  abstract endDrill(backup: StoredBackup, at: Date, next: Date, found?: DrilledContent): Promise<void>;

  abstract listKept(clusterId: string): Promise<KeptBackup[]>;
  /** Unlists the backups and schedules their deletion. */
  abstract retire(ids: readonly string[], at: Date): Promise<void>;
  /** Backups due for deletion that no restore needs. */
  abstract listRetired(now: Date): Promise<BackupName[]>;
  abstract forget(backupId: string): Promise<void>;
  /** Deleted clusters whose retention has ended and that no restore needs. */
  abstract listForgotten(goneBefore: Date): Promise<string[]>;
  abstract forgetCluster(clusterId: string): Promise<void>;
}
