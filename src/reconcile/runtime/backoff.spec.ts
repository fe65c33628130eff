import { failurePauseMs, pollIntervalMs, SLOW_RESYNC_MS, slowResyncMs } from './backoff';

const least = () => 0;
const most = () => 1;

test.each([
  { failures: 0, between: [500, 1_000] },
  { failures: 1, between: [1_000, 2_000] },
  { failures: 5, between: [16_000, 32_000] },
  { failures: 9, between: [150_000, 300_000] },
  { failures: 1_000, between: [150_000, 300_000] },
])('after $failures earlier failures, a reconcile backs off for $between ms', ({ failures, between }) => {
  expect([failurePauseMs(failures, least), failurePauseMs(failures, most)]).toEqual(between);
});

test('the slow resync interval varies by up to 20 percent', () => {
  expect([slowResyncMs(least), slowResyncMs(most)]).toEqual([SLOW_RESYNC_MS * 0.8, SLOW_RESYNC_MS * 1.2]);
});

test.each([
  { name: 'following a change', wait: { previousMs: 40_000, hasChanged: true }, between: [10_000, 10_000] },
  { name: 'on the first reconcile without a change', wait: { previousMs: 0 }, between: [10_000, 10_000] },
  {
    name: 'on the second reconcile without a change',
    wait: { previousMs: 10_000 },
    between: [10_000, 12_000],
  },
  { name: 'when the last interval was 40 seconds', wait: { previousMs: 40_000 }, between: [40_000, 48_000] },
  { name: 'when the last interval was the maximum', wait: { previousMs: 60_000 }, between: [60_000, 60_000] },
  { name: 'when a deadline is near', wait: { previousMs: 40_000, longestMs: 700 }, between: [700, 700] },
  {
    name: 'following a change when a deadline is near',
    wait: { hasChanged: true, longestMs: 700 },
    between: [700, 700],
  },
])('a waiting object is polled again after $between ms $name', ({ wait, between }) => {
  const all = { soonestMs: 10_000, longestMs: 60_000, previousMs: 0, hasChanged: false, ...wait };
  expect([pollIntervalMs(all, least), pollIntervalMs(all, most)]).toEqual(between);
});
