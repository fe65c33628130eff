import type { UsagePeriod } from './usage-period';
import { workerUsage } from './worker-usage';

const at = (hour: number): string => `2025-01-01T0${hour}:00:00.000Z`;
const NOW = new Date(at(9));
const OPEN: UsagePeriod = { billedAs: 'small', startedAt: at(1), endedAt: null };
const ENDED: UsagePeriod = { ...OPEN, endedAt: at(3) };
const opens = (hour: number): object[] => [{ at: new Date(at(hour)), billedAs: 'small' }];
const ends = (hour: number): object[] => [{ at: new Date(at(hour)) }];

test.each([
  ['does not count while it is provisioned', 'Provisioning', null, at(2), []],
  ['does not begin to count while it is deleted', 'Deleting', null, at(2), []],
  ['counts from its creation', 'Running', null, at(2), opens(2)],
  ['goes on counting while it is deleted', 'Deleting', OPEN, at(2), []],
  ['stops counting when it is lost', 'Lost', OPEN, at(2), ends(2)],
  ['stops counting when it is removed', null, OPEN, at(2), ends(2)],
  ['stops counting now if its removal has no time', null, OPEN, null, ends(9)],
  ['counts again from its return', 'Running', ENDED, at(4), opens(4)],
  [
    'counts no hour twice if its stored time is older than its last period',
    'Running',
    ENDED,
    at(2),
    opens(9),
  ],
  ['counts from now if its stored time lies ahead', 'Running', null, '2026-01-01T00:00:00Z', opens(9)],
])('a worker of an offered class %s', (_, state, latest, changedAt, expected) => {
  expect(workerUsage({ offeredClass: 'small', state, latest, changedAt }, NOW)).toEqual(expected);
});

test("a worker of the tenant's own does not count", () => {
  expect(workerUsage({ offeredClass: null, state: 'Running', latest: null, changedAt: at(2) }, NOW)).toEqual(
    [],
  );
});
