/** PostgreSQL rounds a time to milliseconds, and JavaScript truncates it. */
const ROUNDING_MS = 1;

/** Expects that `time` is `aheadMs` after a moment between `before` and now. It holds however slow the test is. */
export function expectSince(before: number, time: Date | string | undefined, aheadMs = 0): void {
  const moment = new Date(time ?? NaN).getTime() - aheadMs;
  expect(moment).toBeGreaterThanOrEqual(before);
  expect(moment).toBeLessThanOrEqual(Date.now() + ROUNDING_MS);
}
