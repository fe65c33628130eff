import { IdleWatch, WATCHED_MS } from './idle-watch';
import type { Lease } from './lease';

const lease = (key: string, fence = 1n): Lease => ({ key, id: key, tenantId: 't', owner: 'me', fence });

/** An in-memory queue. `hinted` holds the keys that another worker has taken or made due. */
function idle() {
  let now = 0;
  const hinted = new Set<string>();
  const postponed: [string, number][] = [];
  const reconciles: string[] = [];
  const keys = {
    postpone: (leases: readonly Lease[], dueInMs: number) => {
      const free = leases.map((l) => l.key).filter((key) => !hinted.has(key));
      free.forEach((key) => postponed.push([key, dueInMs]));
      return Promise.resolve(free);
    },
  };
  const queue = { enqueue: (more: readonly string[]) => Promise.resolve(void reconciles.push(...more)) };
  const log = { debug() {}, info() {}, warn() {}, error() {} };
  const watch = new IdleWatch({ keys, queue, log, clock: () => now });
  const unhealthy = new Set<string>();
  const keep = (key: string, forMs = 3_600_000) =>
    watch.keep(lease(key), { isHealthy: () => Promise.resolve(!unhealthy.has(key)) }, forMs);
  const after = (ms: number) => {
    now += ms;
    return watch.probeDue();
  };
  const failAfter = (ms: number) => () => {
    now += ms;
    return Promise.resolve(false);
  };
  return { watch, keep, after, failAfter, unhealthy, hinted, postponed, reconciles };
}

describe('settled objects', () => {
  test('that are healthy are probed once a minute and not reconciled', async () => {
    const { keep, after, postponed, reconciles } = idle();
    keep('a');
    await after(59_000);
    expect(postponed).toEqual([]);
    await after(1_000);
    await after(30_000);
    await after(30_000);
    expect(postponed).toEqual([
      ['a', WATCHED_MS],
      ['a', WATCHED_MS],
    ]);
    expect(reconciles).toEqual([]);
  });

  test('that are unhealthy are reconciled within a minute and no longer watched', async () => {
    const { watch, keep, after, unhealthy, reconciles } = idle();
    keep('a');
    keep('b');
    unhealthy.add('b');
    await after(60_000);
    expect(reconciles).toEqual(['b']);
    expect(watch.size).toBe(1);
  });

  test('whose probe says nothing are neither postponed nor reconciled, and stay watched', async () => {
    const { watch, after, postponed, reconciles } = idle();
    watch.keep(lease('a'), { isHealthy: () => Promise.resolve(undefined) }, 3_600_000);
    await after(60_000);
    expect([postponed, reconciles, watch.size]).toEqual([[], [], 1]);
  });

  test('are reported while the probe of another still waits', async () => {
    const { watch, after, failAfter, reconciles } = idle();
    let answer = (_isHealthy: boolean): void => undefined;
    const slow = new Promise<boolean>((resolve) => (answer = resolve));
    watch.keep(lease('slow'), { isHealthy: () => slow }, 3_600_000);
    watch.keep(lease('dead'), { isHealthy: failAfter(5_000) }, 3_600_000);
    const round = after(60_000);
    await new Promise((resolve) => setImmediate(resolve));
    expect(reconciles).toEqual(['dead']);
    answer(true);
    await round;
  });

  test('are reconciled when their watch period ends, even if healthy', async () => {
    const { keep, after, reconciles } = idle();
    keep('a', 100_000);
    await after(60_000);
    expect(reconciles).toEqual([]);
    await after(60_000);
    expect(reconciles).toEqual(['a']);
  });

  test('that another reconcile took over are dropped, healthy or not', async () => {
    const { watch, keep, after, unhealthy, hinted, reconciles } = idle();
    keep('a');
    keep('b');
    unhealthy.add('b');
    hinted.add('a').add('b');
    await after(60_000);
    expect(reconciles).toEqual([]);
    expect(watch.size).toBe(0);
  });
});
