/**
 * Backup retention: keeps the latest few, then the newest of each hour, day and week. The newest verified and the newest
 * test-restored backup are always kept. A deleted cluster keeps its backups until its retention ends.
 */
import { DAY_MS, HOUR_MS } from '../shared/units';

export interface Retention {
  readonly last: number;
  readonly hourly: number;
  readonly daily: number;
  readonly weekly: number;
}

/** Hourly backups for a day, daily for two weeks, weekly for two months. */
export const DEFAULT_RETENTION: Retention = { last: 3, hourly: 24, daily: 14, weekly: 8 };
/** How long the backups of a deleted cluster can still be restored. */
export const KEPT_AFTER_DELETION_MS = 30 * 86_400_000;

export interface Dated {
  readonly id: string;
  readonly takenAt: Date;
}

export interface KeptBackup extends Dated {
  readonly verified: boolean;
  /** The backup passed a restore drill. */
  readonly proven?: boolean;
}

/** The epoch was a Thursday; weeks begin on Mondays, in UTC. */
const MONDAY_MS = 3 * DAY_MS;

interface Period {
  readonly ms: number;
  readonly shift: number;
  readonly count: number;
}

const periodsOf = ({ hourly, daily, weekly }: Retention): readonly Period[] => [
  { ms: HOUR_MS, shift: 0, count: hourly },
  { ms: DAY_MS, shift: 0, count: daily },
  { ms: 7 * DAY_MS, shift: MONDAY_MS, count: weekly },
];

const indexOf = ({ ms, shift }: Period, at: Date): number => Math.floor((at.getTime() + shift) / ms);

export const sortNewestFirst = <T extends Dated>(backups: readonly T[]): T[] =>
  [...backups].sort((a, b) => b.takenAt.getTime() - a.takenAt.getTime() || (a.id < b.id ? 1 : -1));

/** @returns the IDs of the backups to delete. */
export function expiredBackups(backups: readonly KeptBackup[], retention: Retention): string[] {
  const newestFirst = sortNewestFirst(backups);
  const whole = newestFirst.filter((b) => b.verified);
  const kept = new Set([
    ...whole.slice(0, 1),
    ...newestFirst.filter((b) => b.proven).slice(0, 1),
    ...thinOut(newestFirst, retention),
    // A broken backup may become readable again, but must not displace an intact one.
    ...(whole.length < newestFirst.length ? thinOut(whole, retention) : []),
  ]);
  return newestFirst.filter((b) => !kept.has(b)).map((b) => b.id);
}

const thinOut = (newestFirst: readonly KeptBackup[], retention: Retention): KeptBackup[] =>
  newestFirst
    .slice(0, retention.last)
    .concat(...periodsOf(retention).map((period) => newestOfEach(newestFirst, period)));

function newestOfEach<T extends Dated>(newestFirst: readonly T[], period: Period): T[] {
  const newest: T[] = [];
  let lastIndex: number | undefined;
  for (const backup of newestFirst) {
    const index = indexOf(period, backup.takenAt);
    if (index !== lastIndex && newest.length < period.count) {
      newest.push(backup);
    }
    lastIndex = index;
  }
  return newest;
}

/** The scheduled backups to come. */
export interface BackupForecast {
  readonly nextAt: Date;
  readonly intervalMs: number;
}

/** For each rule that keeps a backup: the time, in Unix milliseconds, at which scheduled backups displace it. */
export function displacements(
  backups: readonly Dated[],
  retention: Retention,
  { nextAt, intervalMs }: BackupForecast,
): (readonly [id: string, time: number])[] {
  const newestFirst = sortNewestFirst(backups);
  const afterBackups = (count: number): number => nextAt.getTime() + (count - 1) * intervalMs;
  const asLast = newestFirst
    .slice(0, retention.last)
    .map(({ id }, rank) => [id, afterBackups(retention.last - rank)] as const);
  const asPeriodic = periodsOf(retention).flatMap((period) => {
    const next = indexOf(period, nextAt);
    return newestOfEach(newestFirst, period)
      .filter(({ takenAt }) => indexOf(period, takenAt) < next)
      .map(({ id }, rank) => {
        const periods = period.count - rank;
        return [
          id,
          Math.max(afterBackups(periods), (next + periods - 1) * period.ms - period.shift),
        ] as const;
      });
  });
  return [...asLast, ...asPeriodic];
}
