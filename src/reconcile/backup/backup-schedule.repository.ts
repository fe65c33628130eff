/** What is written down about backups: whose turn it is, who is at it, what is in the store. Across tenants: one worker serves all. */
import type { DueBackup } from '../../domain/backup/choose-backups';
import type { BackupSource } from '../../domain/backup/order-sources';
import type { KeptBackup } from '../../domain/backup/retain-backups';
import type { DrilledContent } from '../ports/restore-drill';
import type { BackupName, StoredSnapshot } from './backup-archive';

export const BACKUP_REASONS = ['schedule', 'request', 'upgrade', 'deletion'] as const;
export type BackupReason = (typeof BACKUP_REASONS)[number];

export interface DueTurn extends DueBackup {
  /** It goes to the bucket of its tenant, which may be slow, or never answer. */
  readonly away: boolean;
}

/** A turn that this process has taken, until its claim runs out. */
export interface BackupTask {
  readonly clusterId: string;
  readonly tenantId: string;
  readonly clusterName: string;
  /** Its control plane is the platform's. */
  readonly managed: boolean;
  /** Another one after each claim: whoever lost it writes nothing. */
  readonly claim: string;
  readonly reason: BackupReason;
  readonly failures: number;
  /** 0: only when somebody asks. */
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
  /** Everything that was written until then is in it. */
  readonly takenAt: Date;
  readonly verifiedAt: Date;
}

export interface FailedBackup {
  /** For operators: may name addresses. */
  readonly error: string;
  /** In a row, with this one; an interrupted one does not count. */
  readonly failures: number;
  readonly dueAt: Date;
}

/** One that is in the store, to be looked at again. */
export interface StoredBackup extends BackupName {
  readonly tenantId: string;
  readonly takenAt: Date;
  /** Hex. */
  readonly sha256: string;
}

export abstract class BackupScheduleRepository {
  /** Gives every cluster that has an etcd its turns, and notes which clusters are gone. */
  abstract keepSchedules(now: Date): Promise<void>;
  /** Longest due first; of one tenant only so many that others are seen too. */
  abstract listDue(now: Date): Promise<DueTurn[]>;
  /** Undefined: another process was faster. */
  abstract claim(clusterId: string, now: Date, until: Date): Promise<BackupTask | undefined>;
  /** @returns false when the claim went to somebody else. */
  abstract extend(task: BackupTask, until: Date): Promise<boolean>;
  /** Before the first byte is written. Retires what an earlier attempt may have left in the store. */
  abstract begin(task: BackupTask, backupId: string): Promise<void>;
  /** From now on it is listed. @returns false when the claim went to somebody else, and nothing was written. */
  abstract succeed(task: BackupTask, backup: TakenBackup, dueAt: Date | undefined): Promise<boolean>;
  abstract fail(task: BackupTask, failure: FailedBackup): Promise<void>;

  /**
   * The one that was not read for the longest time, if that is long enough; until `again` it is this process's. Not those
   * in buckets of tenants: they pay for what is read, and one that hangs would hold up the others.
   */
  abstract claimReading(now: Date, again: Date): Promise<StoredBackup | undefined>;
  /** `broken`: why it cannot be restored; one that was called broken, and is whole, counts again. */
  abstract endReading(backup: StoredBackup, at: Date, next: Date, broken?: string): Promise<void>;
  /** The newest good one of the cluster that has waited longest for its drill. */
  abstract claimDrill(now: Date, again: Date): Promise<StoredBackup | undefined>;
  /** `found`: in the etcd that started from it; undefined when none did. */
  abstract endDrill(backup: StoredBackup, at: Date, next: Date, found?: DrilledContent): Promise<void>;

  abstract listKept(clusterId: string): Promise<KeptBackup[]>;
  /** Not listed any more; what is in the store goes from then on. */
  abstract retire(ids: readonly string[], at: Date): Promise<void>;
  /** Whose time has come, and that no restore waits for. */
  abstract listRetired(now: Date): Promise<BackupName[]>;
  abstract forget(backupId: string): Promise<void>;
  /** Deleted clusters whose last backups have been kept long enough, and that no restore waits for. */
  abstract listForgotten(goneBefore: Date): Promise<string[]>;
  abstract forgetCluster(clusterId: string): Promise<void>;
}
