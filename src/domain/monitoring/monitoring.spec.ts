import { HOUR_MS } from '../shared/units';
import { adviseSize } from './advise-size';
import { advanceMonitor, type MachineReading, type Scrape } from './derive-sample';
import { type MetricValues, type Sample } from './samples';
import { gridOf, onGrid } from './time-series';

const MINUTE = 60_000;
const api = (requests: number, startTime = 1): MachineReading => ({
  apiReady: true,
  api: {
    startTime,
    requests,
    errors: requests / 10,
    latency: { '0.1': requests / 2, '1': requests, '+Inf': requests },
  },
});

function derive(before: Scrape['machines'], after: Scrape['machines'], at = MINUTE): Sample {
  const first = advanceMonitor(undefined, { at: 0, caExpiresAt: 1e9, machines: before }, 0, MINUTE);
  return advanceMonitor(first, { at, caExpiresAt: 1e9, machines: after }, at, MINUTE).latest;
}

const sample = (values: MetricValues, at = 0): Sample => ({ at, upSeconds: 60, downSeconds: 0, values });

test('sums requests over the API servers, and interpolates quantiles', () => {
  expect(derive({ a: api(100), b: api(50) }, { a: api(700), b: api(650) }).values).toEqual({
    requestsPerSecond: 20,
    errorsPerSecond: 2,
    latencyP50Seconds: 0.1,
    latencyP99Seconds: expect.closeTo(0.982, 6),
  });
});

test.each([
  ['a restart', derive({ a: api(100) }, { a: api(700, 2) })],
  ['a counter reset', derive({ a: api(100) }, { a: api(10) })],
  [
    'a serving machine without metrics',
    derive({ a: api(1), b: api(1) }, { a: api(9), b: { apiReady: true } }),
  ],
  ['a long pause', derive({ a: api(100) }, { a: api(700) }, 3 * MINUTE)],
])('%s is a gap', (_, { values, upSeconds }) => {
  expect([values, upSeconds]).toEqual([{}, 60]);
});

test('the API is down only when no server is ready', () => {
  expect(derive({}, { a: { apiReady: false }, b: api(1) })).toMatchObject({ upSeconds: 60, downSeconds: 0 });
  expect(derive({}, { a: { apiReady: false } })).toMatchObject({ upSeconds: 0, downSeconds: 60 });
});

test('machine and etcd metrics take the worst machine', () => {
  const machine = (n: number, totalSeconds: number): MachineReading => ({
    apiReady: false,
    etcdSizeBytes: n,
    certificateExpiresAt: MINUTE + n * 1000,
    cpu: { busySeconds: n, totalSeconds },
    etcd: { startTime: 1, quotaBytes: 10, leaderChanges: n, fsync: { '0.5': 0, '+Inf': n } },
  });
  expect(
    derive({ a: machine(1, 10), b: machine(1, 10) }, { a: machine(2, 20), b: machine(4, 20) }).values,
  ).toEqual({
    cpuRatio: 0.3,
    etcdSizeBytes: 4,
    etcdQuotaRatio: 0.4,
    etcdLeaderChanges: 3,
    etcdFsyncP99Seconds: 0.5,
    certificateValidSeconds: 2,
  });
});

test('downsampling averages around gaps, keeps peaks and sums events', () => {
  const of = (n: number): MetricValues => ({
    requestsPerSecond: n,
    latencyP99Seconds: n,
    etcdLeaderChanges: n,
  });
  const grid = gridOf('24h', 24 * HOUR_MS - 1, MINUTE);
  const [first, second] = onGrid([sample(of(1)), sample({}, MINUTE), sample(of(3), 2 * MINUTE)], grid);
  expect(first?.values).toEqual({ requestsPerSecond: 2, latencyP99Seconds: 3, etcdLeaderChanges: 4 });
  expect([second, grid.times.length]).toEqual([undefined, 360]);
});

test('recommends the next tier with more of the scarce resource, for sustained load only', () => {
  const minutes = (length: number, values: MetricValues): Sample[] =>
    Array.from({ length }, () => sample(values));
  const busy = minutes(40, { memoryRatio: 0.9 });
  expect(
    ['xs', 's', 'xl', null].map((size) => adviseSize(busy, size === null ? null : { size })[0]?.size),
  ).toEqual(['s', 'l', null, null]);
  expect(adviseSize(busy.slice(20), { size: 'xs' })).toEqual([]);
  expect(adviseSize([...busy, sample({ memoryRatio: 0.4 })], { size: 's' })).toEqual([]);
  const etcd = (etcdUsedBytes: number): Sample[] =>
    minutes(40, { etcdQuotaRatio: 0.9, etcdSizeBytes: 90, etcdUsedBytes });
  expect(adviseSize(etcd(20), { size: 'm' })).toEqual([]);
  expect(adviseSize(etcd(80), { size: 'm' })).toMatchObject([{ resource: 'etcd quota', size: 'l' }]);
});

test.each([
  [800, 'xs', [{ resource: 'API server heap', size: 's' }]],
  [700, 'xs', []],
  [800, 's', []],
  [2000, 'm', [{ resource: 'API server heap', size: 'l' }]],
  [2000, null, []],
])('a live heap of %i MiB on size %s gets the advice %j', (mib, size, advice) => {
  const lastHour = Array.from({ length: 40 }, () =>
    sample({ apiServerHeapBytes: mib * 2 ** 20, memoryRatio: 0.7 }),
  );
  expect(adviseSize(lastHour, size === null ? null : { size })).toMatchObject(advice);
});
