/**
 * Retention of a cluster's backups, which may be minutes apart. Beyond the hourly, daily and weekly ones it keeps a few
 * recent ones, so that frequent backups take at most 1.5 times the storage of hourly ones.
 */
import { DEFAULT_RETENTION, expiredBackups, type KeptBackup } from './retain-backups';

export interface ClusterBackup extends KeptBackup {
  readonly reason: string;
  /** A restore is using the backup, or a rebuild would. */
  readonly inUse: boolean;
}

const DAY_MS = 86_400_000;
/** The kept backups may exceed the hourly, daily and weekly ones by this factor. */
const BUDGET = 1.4;
/** An hour of backups at the shortest interval. */
const RECENT = 12;

/** Scheduled backups do not displace these within minutes: the newest `count` stay for `ms`. */
const SPECIAL = [
  { reasons: ['restore'], count: 2, ms: 14 * DAY_MS },
  { reasons: ['request', 'upgrade'], count: 3, ms: DAY_MS },
];

/** @returns the IDs of the backups to delete. */
export function thinBackups(backups: readonly ClusterBackup[], now: Date): string[] {
  const newestFirst = [...backups].sort((a, b) => b.takenAt.getTime() - a.takenAt.getTime());
  const periodic = backups.length - expiredBackups(backups, { ...DEFAULT_RETENTION, last: 0 }).length;
  const expired = new Set(expiredBackups(backups, DEFAULT_RETENTION));
  const special = SPECIAL.flatMap(({ reasons, count, ms }) =>
    newestFirst
      .filter(({ reason, takenAt }) => reasons.includes(reason) && now.getTime() - takenAt.getTime() < ms)
      .slice(0, count),
  );
  [...special, ...backups.filter(({ inUse }) => inUse)].forEach(({ id }) => expired.delete(id));
  for (const { id } of newestFirst.slice(0, RECENT)) {
    if (backups.length - expired.size + 1 <= periodic * BUDGET) {
      expired.delete(id);
    }
  }
  return [...expired];
}
