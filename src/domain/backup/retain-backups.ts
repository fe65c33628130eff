/**
 * Backup retention: keeps the latest few, then the newest of each hour, day and week. The newest verified and the newest
 * test-restored backup are always kept. A deleted cluster keeps its backups until its retention ends.
 */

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

export interface KeptBackup {
  readonly id: string;
  readonly takenAt: Date;
  readonly verified: boolean;
  /** The backup passed a restore drill. */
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

/** @returns the IDs of the backups to delete. */
export function expiredBackups(backups: readonly KeptBackup[], retention: Retention): string[] {
  const newestFirst = [...backups].sort(
    (a, b) => b.takenAt.getTime() - a.takenAt.getTime() || (a.id < b.id ? 1 : -1),
  );
  const whole = newestFirst.filter((b) => b.verified);
  const kept = new Set([
    ...whole.slice(0, 1),
    ...newestFirst.filter((b) => b.proven).slice(0, 1),
    // A broken backup may become readable again, but must not displace an intact one.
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
