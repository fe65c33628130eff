import { checkRate, type Bucket, type RouteClass } from './check-rate';

/** Returns how many of `count` simultaneous requests are allowed. */
function burst(
  count: number,
  routeClass: RouteClass,
  now: number,
  before?: Bucket,
): [number, Bucket | undefined] {
  let passed = 0;
  let bucket = before;
  for (let n = 0; n < count; n += 1) {
    const verdict = checkRate(bucket, { perSecond: 10, routeClass, now });
    bucket = verdict.bucket;
    passed += verdict.allowed ? 1 : 0;
  }
  return [passed, bucket];
}

test.each([
  { routeClass: 'read', first: 100, afterSecond: 10, afterLong: 100 },
  { routeClass: 'write', first: 20, afterSecond: 2, afterLong: 20 },
] as const)('$routeClass requests get a ten-second burst that refills at the rate, up to its size', (row) => {
  const [first, emptied] = burst(500, row.routeClass, 0);
  expect(first).toBe(row.first);
  const [afterSecond, again] = burst(500, row.routeClass, 1_000, emptied);
  expect(afterSecond).toBe(row.afterSecond);
  expect(burst(500, row.routeClass, 3_600_000, again)[0]).toBe(row.afterLong);
});

test('admits a caller after the stated wait, and not sooner', () => {
  const [, bucket] = burst(500, 'write', 0);
  const ask = (now: number) => checkRate(bucket, { perSecond: 10, routeClass: 'write', now });
  const { waitMs, allowed } = ask(0);
  expect([allowed, waitMs]).toEqual([false, 500]);
  expect([ask(499).allowed, ask(500).allowed]).toEqual([false, true]);
});
