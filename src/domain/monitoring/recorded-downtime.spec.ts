import { NOT_PROBED, type StoredVerdict, type Verdict } from '../planner/model/verdict';
import { recordVerdict } from '../planner/status/verdict/record-verdict';
import { advanceMonitor, type MonitorState } from './derive-sample';

/** From and until which second. */
type Period = readonly [number, number];

/** Reconciles every second and scrapes every minute, for ten minutes. */
function observe(
  outages: readonly Period[],
  recorded: readonly Period[],
  more: Partial<Verdict> = {},
): MonitorState {
  let stored: StoredVerdict | undefined;
  let state: MonitorState | undefined;
  for (let second = 0; second < 600; second += 1) {
    const at = second * 1000;
    const isNow = ([from, until]: Period): boolean => from <= second && second < until;
    const verdict: Verdict = recorded.some(isNow) ? { ...NOT_PROBED, isDown: true, ...more } : NOT_PROBED;
    ({ stored } = recordVerdict(stored, verdict, new Date(at)));
    if (second % 60 === 0) {
      const scrape = { at, caExpiresAt: 1e9, machines: { a: { apiReady: !outages.some(isNow) } } };
      state = advanceMonitor(state, scrape, at, 60_000, stored.downtime);
    }
  }
  return state!;
}

const SHORT: Period = [10, 35];
const SAMPLED: Period = [110, 130];
const LONG: Period = [70, 170];
const LATE: Period = [310, 315];

test.each<[string, number, Period[], Period[]]>([
  ['an outage of 25 s between two samples', 25, [SHORT], [SHORT]],
  ['an outage of 20 s that a sample saw', 60, [SAMPLED], [SAMPLED]],
  ['an outage of 100 s that one sample saw', 100, [LONG], [LONG]],
  ['an outage of 5 s after one that only a sample saw', 65, [SAMPLED, LATE], [LATE]],
  ['an outage whose end is recorded after the next sample', 75, [SAMPLED], [[110, 185]]],
  ['an outage whose end no reconcile records', 60, [SAMPLED], [[110, Infinity]]],
])('%s gives %i seconds of downtime', (_, downSeconds, outages, recorded) => {
  expect(observe(outages, recorded).hour).toMatchObject({
    upSeconds: 600 - downSeconds,
    downSeconds,
    plannedDownSeconds: 0,
  });
});

test('a planned outage of 100 s gives 100 seconds of planned downtime', () => {
  expect(observe([LONG], [LONG], { planned: true }).hour).toMatchObject({
    downSeconds: 100,
    plannedDownSeconds: 100,
  });
});
