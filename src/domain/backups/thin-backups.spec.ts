import fc from 'fast-check';
import { DEFAULT_RETENTION, expiredBackups } from './retain-backups';
import { expiriesOf, thinBackups, type ClusterBackup } from './thin-backups';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const T0 = Date.parse('2026-01-07T12:00:00Z');

const backupAt = (time: number, more: Partial<ClusterBackup> = {}): ClusterBackup => ({
  id: String(time),
  takenAt: new Date(time),
  verified: true,
  reason: 'schedule',
  inUse: false,
  ...more,
});

const without = (backups: readonly ClusterBackup[], ids: readonly string[]): ClusterBackup[] =>
  backups.filter(({ id }) => !ids.includes(id));

/** Takes a backup every `intervalMs` after `from`, and thins after each. */
function run(kept: ClusterBackup[], from: number, forMs: number, intervalMs = 5 * MINUTE): ClusterBackup[] {
  for (let time = from + intervalMs; time <= from + forMs; time += intervalMs) {
    kept = [...kept, backupAt(time)];
    kept = without(kept, thinBackups(kept, new Date(time)));
  }
  return kept;
}

test('frequent backups keep at most 1.5 times as many as hourly ones, and one of each hour', () => {
  const history = fc.record({
    start: fc.integer({ min: T0, max: T0 + 7 * DAY }),
    intervalMs: fc.integer({ min: 4.75 * MINUTE, max: 30 * MINUTE }),
    /** The cluster had hourly backups for this long before. */
    hourlyDays: fc.constantFrom(0, 0, 2, 70),
    hours: fc.integer({ min: 1, max: 40 }),
    reasons: fc.array(fc.constantFrom('upgrade', 'restore', 'schedule', 'schedule'), {
      minLength: 1,
    }),
  });
  fc.assert(
    fc.property(history, ({ start, intervalMs, hourlyDays, hours, reasons }) => {
      const before = Array.from({ length: hourlyDays * 24 }, (_, hour) =>
        backupAt(start - (hour + 1) * HOUR),
      );
      let hourly = without(before, expiredBackups(before, DEFAULT_RETENTION));
      let frequent = hourly;
      for (
        let time = start, nextHour = start, n = 0;
        time < start + hours * HOUR;
        time += intervalMs, n += 1
      ) {
        for (; nextHour <= time; nextHour += HOUR) {
          hourly = [...hourly, backupAt(nextHour)];
          hourly = without(hourly, expiredBackups(hourly, DEFAULT_RETENTION));
        }
        frequent = [...frequent, backupAt(time, { reason: reasons[n % reasons.length] ?? '' })];
        frequent = without(frequent, thinBackups(frequent, new Date(time)));
        // In a cluster's first day, a handful of backups is already more than half as many again.
        expect(frequent.length).toBeLessThanOrEqual(
          hourly.length >= 24 ? 1.5 * hourly.length : 1.5 * hourly.length + 7,
        );
        expect(frequent.at(-1)?.id).toBe(String(time));
      }
      const hoursOf = (backups: ClusterBackup[]) =>
        new Set(backups.map((b) => Math.floor(b.takenAt.getTime() / HOUR)));
      expect(hoursOf(frequent).size).toBeGreaterThanOrEqual(hoursOf(hourly).size - 1);
    }),
    { seed: 20261226, numRuns: 40 },
  );
});

test('after two days of 5-minute backups, those of the last 50 minutes are all kept', () => {
  const kept = run([], T0, 2 * DAY).map(({ takenAt }) => (T0 + 2 * DAY - takenAt.getTime()) / MINUTE);
  expect(kept.slice(-11)).toEqual([50, 45, 40, 35, 30, 25, 20, 15, 10, 5, 0]);
});

test.each([
  { more: { reason: 'schedule' }, afterHours: 2, isKept: false },
  { more: { reason: 'upgrade' }, afterHours: 23, isKept: true },
  { more: { reason: 'upgrade' }, afterHours: 25, isKept: false },
  { more: { reason: 'request' }, afterHours: 167, isKept: true },
  { more: { reason: 'request' }, afterHours: 169, isKept: false },
  { more: { reason: 'restore' }, afterHours: 72, isKept: true },
  { more: { reason: 'minor-upgrade' }, afterHours: 14 * 24 - 1, isKept: true },
  { more: { reason: 'minor-upgrade' }, afterHours: 14 * 24 + 1, isKept: false },
  { more: { inUse: true }, afterHours: 25, isKept: true },
])('a backup with $more is kept after $afterHours hours: $isKept', ({ more, afterHours, isKept }) => {
  // Only the last day has 5-minute backups. Of earlier ones, thinning would have left at most one of each hour.
  const hourlyMs = Math.max(0, afterHours - 24) * HOUR;
  const earlier = run([backupAt(T0, more)], T0, hourlyMs, HOUR);
  const kept = run(earlier, T0 + hourlyMs, afterHours * HOUR - hourlyMs);
  expect(kept.some(({ id }) => id === String(T0))).toBe(isKept);
});

test('five requested backups in a minute are all kept, and so is every scheduled one', () => {
  const scheduled = run([], T0, 3 * HOUR);
  const now = T0 + 3 * HOUR;
  const requested = [1, 2, 3, 4, 5].map((n) => backupAt(now + n * 1000, { reason: 'request' }));
  expect(thinBackups([...scheduled, ...requested], new Date(now + MINUTE))).toEqual([]);
});

test('the eleventh requested backup deletes the oldest requested one', () => {
  const requested = Array.from({ length: 11 }, (_, n) => backupAt(T0 + n * 1000, { reason: 'request' }));
  expect(thinBackups([backupAt(T0 - 1000), ...requested], new Date(T0 + MINUTE))).toEqual([String(T0)]);
});

test('a cluster with only requested backups keeps one of each hour, day and week', () => {
  const all = Array.from({ length: 24 * 70 }, (_, n) => backupAt(T0 - n * HOUR, { reason: 'request' }));
  expect(thinBackups(all, new Date(T0))).toEqual(expiredBackups(all, DEFAULT_RETENTION));
});

test('no backup is deleted before its expiry, and an old one is deleted within an interval after it', () => {
  const history = fc.record({
    offset: fc.integer({ min: 0, max: 7 * DAY }),
    intervalMs: fc.constantFrom(20 * MINUTE, HOUR, 5 * HOUR, 2 * DAY),
    reasons: fc.array(fc.constantFrom('request', 'upgrade', 'restore', 'schedule', 'schedule'), {
      minLength: 30,
      maxLength: 90,
    }),
  });
  fc.assert(
    fc.property(history, ({ offset, intervalMs, reasons }) => {
      const start = T0 + offset;
      const all = reasons.map((reason, n) => backupAt(start - n * intervalMs, { reason }));
      let kept = without(all, thinBackups(all, new Date(start)));
      const expiries = expiriesOf(kept, { nextAt: new Date(start + intervalMs), intervalMs });
      for (let time = start + intervalMs; time < start + 200 * intervalMs; time += intervalMs) {
        kept = [...kept, backupAt(time)];
        const deleted = thinBackups(kept, new Date(time));
        kept = without(kept, deleted);
        const expiryOf = (id: string) => expiries.get(id)?.getTime();
        expect(deleted.filter((id) => (expiryOf(id) ?? 0) > time)).toEqual([]);
        const old = kept.filter(({ takenAt }) => takenAt.getTime() < time - 12 * intervalMs);
        expect(old.filter(({ id }) => (expiryOf(id) ?? Infinity) <= time - intervalMs)).toEqual([]);
      }
    }),
    { seed: 20261228, numRuns: 25, endOnFailure: true },
  );
});
