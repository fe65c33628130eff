/**
 * Schedules backups: once per interval, with jitter across clusters. Missed runs are made up once. Failures are retried with
 * backoff.
 */

/** Jitter, as a share of the interval. */
const SPREAD = 0.1;
/** For the platform database. */
export const PLATFORM_BACKUP_INTERVAL_MS = 3_600_000;
const FIRST_RETRY_MS = 60_000;
/** The maximum retry delay. */
const LAST_RETRY_MS = 15 * 60_000;

export interface BackupTurn {
  readonly now: Date;
  /** 0: scheduled backups are off. */
  readonly intervalMs: number;
  /** 0 to 1, the same for a cluster's whole life. */
  readonly spread: number;
  /** Consecutive failures, including the latest. */
  readonly failures: number;
}

/** Counts from now, so that several missed runs cause only one backup. */
export function nextBackupAt({ now, intervalMs, spread, failures }: BackupTurn): Date | undefined {
  if (intervalMs === 0) {
    return undefined;
  }
  const regular = intervalMs * (1 - SPREAD / 2 + SPREAD * spread);
  const retry = Math.min(FIRST_RETRY_MS * 2 ** (failures - 1), LAST_RETRY_MS);
  return new Date(now.getTime() + (failures === 0 ? regular : Math.min(retry, regular)));
}
