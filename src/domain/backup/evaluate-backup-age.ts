/**
 * Evaluates backup age. The second missed backup raises an alert. Disrupting a single-member etcd needs a recent verified
 * backup.
 */

export interface BackupAge {
  readonly now: Date;
  /** 0 disables scheduled backups. */
  readonly intervalMs: number;
  /** Time of the newest verified backup, if any. */
  readonly newestAt?: Date;
  /** When etcd was bootstrapped. */
  readonly since: Date;
}

export type BackupFreshness = 'Fresh' | 'Due' | 'Missed' | 'Off';

/** Backup age, in intervals, that raises an alert: two, plus jitter and the backup's duration. */
const ALERT_AFTER = 2.2;
/** Backup age, in intervals, that counts as fresh: one, plus jitter. */
const COVERED_FOR = 1.2;

const ageOf = ({ now, newestAt, since }: BackupAge): number => now.getTime() - (newestAt ?? since).getTime();

export function evaluateBackupAge(age: BackupAge): BackupFreshness {
  if (age.intervalMs === 0) {
    return 'Off';
  }
  if (ageOf(age) > age.intervalMs * ALERT_AFTER) {
    return 'Missed';
  }
  return age.newestAt !== undefined && ageOf(age) <= age.intervalMs * COVERED_FOR ? 'Fresh' : 'Due';
}

/** Whether less than one backup interval of data would be lost. */
export const coversLoss = (age: BackupAge): boolean => evaluateBackupAge(age) === 'Fresh';
