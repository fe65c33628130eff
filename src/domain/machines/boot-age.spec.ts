import { later, T0 } from '../../../test/support/a-cluster';
import { DAY_MS, DAY_SECONDS } from '../shared/units';
import { trackBootAge } from './boot-age';
import type { MachineFacts } from './machine-facts';

const KNOWN = {
  bootId: 'boot',
  bootedAt: later(-400 * DAY_MS),
  oldSince: later(-DAY_MS),
  hasStaleStatuses: true,
} as const;
const { bootId: _bootId, ...AGE } = KNOWN;
const running = (days: number, bootId = 'boot'): MachineFacts => ({
  contact: 'configured',
  bootId,
  uptimeSeconds: days * DAY_SECONDS,
});

test.each<[string, MachineFacts, Date, object]>([
  ['a probe that is a little late changes nothing', running(400), later(5_000), AGE],
  ['an unreachable machine keeps its age', { contact: 'unreachable' }, T0, AGE],
  ['a reboot starts it again', running(0, 'next'), T0, { bootedAt: T0 }],
  ['a reboot without an uptime leaves it unknown', { contact: 'configured', bootId: 'next' }, T0, {}],
  ['a wipe ends it', { contact: 'maintenance' }, T0, {}],
  [
    'a valid certificate ends the stale statuses',
    { ...running(400), podStatusesStale: false },
    T0,
    { ...AGE, hasStaleStatuses: undefined },
  ],
])("a boot's age: %s", (_name, facts, at, expected) => {
  expect(trackBootAge(KNOWN, facts, at)).toEqual(expected);
});

test("a step of Quorate's clock moves the boot time, and makes no machine old", () => {
  const known = { bootId: 'boot', bootedAt: later(-DAY_MS) };
  expect(trackBootAge(known, running(1), later(300 * DAY_MS))).toEqual({ bootedAt: later(299 * DAY_MS) });
});

test('a machine is old from the probe that first finds it so', () => {
  expect(trackBootAge({}, running(300), T0).oldSince).toEqual(T0);
});
