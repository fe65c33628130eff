/**
 * Schedules backups: once per interval, with jitter across clusters. Missed runs are made up once. Failures are retried with
 * backoff.
 */
import { backoffMs } from '../shared/backoff';

/** Jitter, as a share of the backup interval. */
const SPREAD = 0.1;
export const PLATFORM_BACKUP_INTERVAL_MS = 3_600_000;
const FIRST_RETRY_MS = 60_000;
const LAST_RETRY_MS = 15 * 60_000;

export interface BackupTiming {
  readonly now: Date;
  /** 0 disables scheduled backups. */
  readonly intervalMs: number;
  /** The cluster's stable jitter, from 0 to 1. */
  readonly spread: number;
  readonly failures: number;
}

/** The next backup time counts from now, so that several missed runs cause only one backup. */
export function nextBackupAt({ now, intervalMs, spread, failures }: BackupTiming): Date | undefined {
  if (intervalMs === 0) {
    return undefined;
  }
  const regular = intervalMs * (1 - SPREAD / 2 + SPREAD * spread);
  const retry = backoffMs(failures - 1, FIRST_RETRY_MS, LAST_RETRY_MS);
  return new Date(now.getTime() + (failures === 0 ? regular : Math.min(retry, regular)));
}

/** The backup interval at the low end of its jitter. */
export const shortestIntervalOf = (intervalMs: number): number => intervalMs * (1 - SPREAD / 2);
