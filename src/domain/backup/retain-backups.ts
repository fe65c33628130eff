/**
 * Which backups may go: the last ones are kept, then the newest of each hour, day and week. The newest
 * verified one is kept whatever the numbers say, and the newest that an etcd was started from; a deleted cluster keeps what it had until its retention ends.
 */

export interface Retention {
  readonly last: number;
  readonly hourly: number;
  readonly daily: number;
  readonly weekly: number;
}

/** Of hourly backups: a day by the hour, a fortnight by the day, two months by the week. */
export const DEFAULT_RETENTION: Retention = { last: 3, hourly: 24, daily: 14, weekly: 8 };
/** How long the backups of a deleted cluster can still be restored. */
export const KEPT_AFTER_DELETION_MS = 30 * 86_400_000;

export interface KeptBackup {
  readonly id: string;
  readonly takenAt: Date;
  readonly verified: boolean;
  /** An etcd was started from it. */
  readonly proven?: boolean;
}

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
/** The epoch was a Thursday; weeks begin on Mondays, in UTC. */
const MONDAY_MS = 3 * DAY_MS;

const bucket =
  (ms: number, shift = 0) =>
  ({ takenAt }: KeptBackup): number =>
    Math.floor((takenAt.getTime() + shift) / ms);

/** @returns the ids of those that are not kept. */
export function expiredBackups(backups: readonly KeptBackup[], retention: Retention): string[] {
  const newestFirst = [...backups].sort(
    (a, b) => b.takenAt.getTime() - a.takenAt.getTime() || (a.id < b.id ? 1 : -1),
  );
  const whole = newestFirst.filter((b) => b.verified);
  const kept = new Set([
    ...whole.slice(0, 1),
    ...newestFirst.filter((b) => b.proven).slice(0, 1),
    // What was found broken may be whole again, and is no reason to give up another one of its day.
    ...[newestFirst, whole].flatMap((some) => thinOut(some, retention)),
  ]);
  return newestFirst.filter((b) => !kept.has(b)).map((b) => b.id);
}

const thinOut = (
  newestFirst: readonly KeptBackup[],
  { last, hourly, daily, weekly }: Retention,
): KeptBackup[] => [
  ...newestFirst.slice(0, last),
  ...newestOfEach(newestFirst, bucket(HOUR_MS), hourly),
  ...newestOfEach(newestFirst, bucket(DAY_MS), daily),
  ...newestOfEach(newestFirst, bucket(7 * DAY_MS, MONDAY_MS), weekly),
];

function newestOfEach(
  newestFirst: readonly KeptBackup[],
  bucketOf: (backup: KeptBackup) => number,
  count: number,
): KeptBackup[] {
  const seen = new Map<number, KeptBackup>();
  for (const backup of newestFirst) {
    if (!seen.has(bucketOf(backup))) {
      seen.set(bucketOf(backup), backup);
    }
  }
  return [...seen.values()].slice(0, count);
}
