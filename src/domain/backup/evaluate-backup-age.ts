/**
 * Is the newest backup new enough? One missed turn is nobody's concern, the second is an alert. What
 * disrupts the only etcd member of a cluster asks for more: a verified backup within the limit.
 */

export interface BackupAge {
  readonly now: Date;
  /** 0: nobody expects any. */
  readonly intervalMs: number;
  /** Of the newest verified backup; absent when there is none. */
  readonly newestAt?: Date;
  /** When the first one could be expected: etcd was started. */
  readonly since: Date;
}

export type BackupStanding = 'Fresh' | 'Due' | 'Missed' | 'Off';

/** Two turns, and what a backup may be late by its spread and its own duration. */
const ALERT_AFTER = 2.2;
/** Younger than one turn with its spread: the schedule alone keeps a healthy cluster covered. */
const COVERED_FOR = 1.2;

const ageOf = ({ now, newestAt, since }: BackupAge): number => now.getTime() - (newestAt ?? since).getTime();

export function evaluateBackupAge(age: BackupAge): BackupStanding {
  if (age.intervalMs === 0) {
    return 'Off';
  }
  if (ageOf(age) > age.intervalMs * ALERT_AFTER) {
    return 'Missed';
  }
  return age.newestAt !== undefined && ageOf(age) <= age.intervalMs * COVERED_FOR ? 'Fresh' : 'Due';
}

/** What would be lost is less than one turn. */
export const coversLoss = (age: BackupAge): boolean => evaluateBackupAge(age) === 'Fresh';
