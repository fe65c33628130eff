/**
 * Retention of a cluster's backups, which may be minutes apart. Beyond the hourly, daily and weekly ones it keeps a few
 * recent ones, so that frequent backups take at most 1.5 times the storage of hourly ones. Requested backups come on top:
 * they never displace others.
 */
import { DAY_MS } from '../shared/units';
import {
  DEFAULT_RETENTION,
  displacements,
  expiredBackups,
  sortNewestFirst,
  type BackupForecast,
  type Dated,
  type KeptBackup,
} from './retain-backups';

export interface DatedBackup extends Dated {
  readonly reason: string;
}

export interface ClusterBackup extends DatedBackup, KeptBackup {
  /** A restore is using the backup, or a rebuild would. */
  readonly inUse: boolean;
}

/** The kept backups may exceed the hourly, daily and weekly ones by this factor. */
const BUDGET = 1.4;
/** An hour of backups at the shortest interval. */
const RECENT = 12;

/** Scheduled backups do not displace these within minutes: the newest `count` stay for `ms`. */
const SPECIAL = [
  { reason: 'restore', count: 2, ms: 14 * DAY_MS },
  { reason: 'minor-upgrade', count: 20, ms: 14 * DAY_MS },
  { reason: 'upgrade', count: 3, ms: DAY_MS },
  { reason: 'request', count: 10, ms: 7 * DAY_MS },
];

const isRequested = ({ reason }: DatedBackup): boolean => reason === 'request';

/** The backups that their reason keeps, each with the end of that time in Unix milliseconds. */
const keptByReason = (backups: readonly DatedBackup[]): (readonly [id: string, time: number])[] =>
  SPECIAL.flatMap(({ reason, count, ms }) =>
    sortNewestFirst(backups.filter((one) => one.reason === reason))
      .slice(0, count)
      .map(({ id, takenAt }) => [id, takenAt.getTime() + ms] as const),
  );

/** @returns the IDs of the backups to delete. */
export function thinBackups(backups: readonly ClusterBackup[], now: Date): string[] {
  const automatic = backups.filter((one) => !isRequested(one));
  const requested = new Set(backups.filter(isRequested).map(({ id }) => id));
  const held = new Set([
    ...keptByReason(backups).flatMap(([id, until]) => (until > now.getTime() ? [id] : [])),
    ...backups.filter(({ inUse }) => inUse).map(({ id }) => id),
  ]);
  const periodic = automatic.length - expiredBackups(automatic, { ...DEFAULT_RETENTION, last: 0 }).length;
  const expired = new Set(expiredBackups(automatic, DEFAULT_RETENTION).filter((id) => !held.has(id)));
  for (const { id } of sortNewestFirst(automatic).slice(0, RECENT)) {
    if (automatic.length - expired.size + 1 <= periodic * BUDGET) {
      expired.delete(id);
    }
  }
  const expiredRequests = expiredBackups(backups, DEFAULT_RETENTION).filter(
    (id) => requested.has(id) && !held.has(id),
  );
  return [...expired, ...expiredRequests];
}

/** The earliest time at which each backup is deleted, if only scheduled backups follow. */
export function expiriesOf(backups: readonly DatedBackup[], forecast: BackupForecast): Map<string, Date> {
  const automatic = backups.filter((one) => !isRequested(one));
  const requested = new Set(backups.filter(isRequested).map(({ id }) => id));
  const times = [
    ...backups.map(({ id }) => [id, forecast.nextAt.getTime()] as const),
    ...keptByReason(backups),
    ...displacements(automatic, DEFAULT_RETENTION, forecast),
    ...displacements(backups, DEFAULT_RETENTION, forecast).filter(([id]) => requested.has(id)),
  ];
  // The latest time of each backup is added last, and so it is the one that stays.
  return new Map(times.sort((a, b) => a[1] - b[1]).map(([id, time]) => [id, new Date(time)]));
}
