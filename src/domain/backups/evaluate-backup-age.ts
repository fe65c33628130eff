/**
 * Evaluates backup age. The second missed backup raises an alert. Disrupting a single-member etcd needs a recent verified
 * backup.
 */
import { formatTime } from '../shared/format-time';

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

/** A backup may be late by this share of the interval, for jitter and its own duration, and by at least five minutes. */
const graceOf = (intervalMs: number): number => Math.max(0.2 * intervalMs, 5 * 60_000);

const ageOf = ({ now, newestAt, since }: BackupAge): number => now.getTime() - (newestAt ?? since).getTime();

export function evaluateBackupAge(age: BackupAge): BackupFreshness {
  if (age.intervalMs === 0) {
    return 'Off';
  }
  if (ageOf(age) > 2 * age.intervalMs + graceOf(age.intervalMs)) {
    return 'Missed';
  }
  return age.newestAt !== undefined && ageOf(age) <= age.intervalMs + graceOf(age.intervalMs)
    ? 'Fresh'
    : 'Due';
}

/** Whether less than one backup interval of data would be lost. */
export const coversLoss = (age: BackupAge): boolean => evaluateBackupAge(age) === 'Fresh';

export const describeNewestBackup = (takenAt: Date): string =>
  `the newest verified etcd backup is from ${formatTime(takenAt)}`;
