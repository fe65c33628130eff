/**
 * When a cluster is backed up next: once per interval, spread over the clock so that clusters do not
 * come all at once, and once after any number of missed turns. A failed one is tried again soon, later each time.
 */

/** Of the interval: how far apart the clusters of an installation are spread. */
const SPREAD = 0.1;
/** Of the platform's own database. */
export const PLATFORM_BACKUP_INTERVAL_MS = 3_600_000;
const FIRST_RETRY_MS = 60_000;
/** A cluster that fails all the time is still tried this often. */
const LAST_RETRY_MS = 15 * 60_000;

export interface BackupTurn {
  readonly now: Date;
  /** 0: no backups by themselves. */
  readonly intervalMs: number;
  /** 0 to 1, the same for a cluster's whole life. */
  readonly spread: number;
  /** In a row, the one that has just ended among them. */
  readonly failures: number;
}

/** Counted from now, never from the turn that was missed: what was missed is made up for once. */
export function nextBackupAt({ now, intervalMs, spread, failures }: BackupTurn): Date | undefined {
  if (intervalMs === 0) {
    return undefined;
  }
  const regular = intervalMs * (1 - SPREAD / 2 + SPREAD * spread);
  const retry = Math.min(FIRST_RETRY_MS * 2 ** (failures - 1), LAST_RETRY_MS);
  return new Date(now.getTime() + (failures === 0 ? regular : Math.min(retry, regular)));
}
