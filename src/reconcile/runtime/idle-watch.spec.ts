import { IdleWatch, WATCHED_MS } from './idle-watch';
import type { Lease } from './lease';

const lease = (key: string, fence = 1n): Lease => ({ key, id: key, tenantId: 't', owner: 'me', fence });

/** Keys in memory: `hinted` are those that somebody else has taken or made due. */
function idle() {
  let now = 0;
  const hinted = new Set<string>();
  const postponed: [string, number][] = [];
  const passes: string[] = [];
  const keys = {
    postpone: (leases: readonly Lease[], dueInMs: number) => {
      const free = leases.map((l) => l.key).filter((key) => !hinted.has(key));
      free.forEach((key) => postponed.push([key, dueInMs]));
      return Promise.resolve(free);
    },
  };
  const queue = { hint: (more: readonly string[]) => Promise.resolve(void passes.push(...more)) };
  const log = { debug() {}, info() {}, warn() {}, error() {} };
  const watch = new IdleWatch({ keys, queue, log, clock: () => now });
  const ill = new Set<string>();
  const keep = (key: string, forMs = 3_600_000) =>
    watch.keep(lease(key), { isWell: () => Promise.resolve(!ill.has(key)) }, forMs);
  const after = (ms: number) => {
    now += ms;
    return watch.look();
  };
  return { watch, keep, after, ill, hinted, postponed, passes };
}

describe('settled objects', () => {
  test('that are well are looked at once a minute, and no pass comes', async () => {
    const { keep, after, postponed, passes } = idle();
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
    expect(passes).toEqual([]);
  });

  test('that are not well have a pass within the minute, and are watched no more', async () => {
    const { watch, keep, after, ill, passes } = idle();
    keep('a');
    keep('b');
    ill.add('b');
    await after(60_000);
    expect(passes).toEqual(['b']);
    expect(watch.size).toBe(1);
  });

  test('have a pass when their time is over, however well they are', async () => {
    const { keep, after, passes } = idle();
    keep('a', 100_000);
    await after(60_000);
    expect(passes).toEqual([]);
    await after(60_000);
    expect(passes).toEqual(['a']);
  });

  test('that somebody else took in hand are left to them, well or not', async () => {
    const { watch, keep, after, ill, hinted, passes } = idle();
    keep('a');
    keep('b');
    ill.add('b');
    hinted.add('a').add('b');
    await after(60_000);
    expect(passes).toEqual([]);
    expect(watch.size).toBe(0);
  });
});
