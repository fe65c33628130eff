import { BurstLimit } from './burst-limit';
import { FairShare } from './fair-share';

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

/** Offers reconciles that never end. The first letter of a key is its tenant. */
function offer(utilization: number, keys: string[]) {
  const started: string[] = [];
  const bursts = new BurstLimit({ now: Date.now, activeMs: () => Date.now() * utilization });
  const shares = new FairShare(16, (key) => new Promise(() => void started.push(key)), undefined, bursts);
  jest.advanceTimersByTime(1_000);
  keys.forEach((key) => void shares.offer(key, key.charAt(0)));
  return started;
}

test('a busy worker holds back a burst, but no other tenant', () => {
  expect(offer(1, ['b1', 'a1', 'a2', 'a3', 'c1'])).toEqual(['b1', 'a1', 'c1']);
});

test("reconciles that wait for a machine do not hold back their tenant's others", () => {
  const started = offer(1, ['b1', 'a1', 'a2', 'a3']);
  jest.advanceTimersByTime(1_100);
  expect(started).toEqual(['b1', 'a1', 'a2']);
  jest.advanceTimersByTime(1_100);
  expect(started).toEqual(['b1', 'a1', 'a2', 'a3']);
});

test.each([
  ['the worker has spare CPU', 0.1, ['b1', 'a1', 'a2', 'a3']],
  ['one tenant is active', 1, ['a1', 'a2', 'a3']],
])('nothing is held back while %s', (_, utilization, keys) => {
  expect(offer(utilization, keys)).toEqual(keys);
});

test("a tenant's new key does not overtake its parked ones while all slots are taken", async () => {
  const started: string[] = [];
  const bursts = new BurstLimit({ now: Date.now, activeMs: Date.now });
  const run = (key: string) => {
    started.push(key);
    return new Promise<void>((resolve) => setTimeout(resolve, 5_000));
  };
  const shares = new FairShare(3, run, undefined, bursts);
  jest.advanceTimersByTime(1_000);
  ['b1', 'c1', 'a1', 'a2'].forEach((key) => void shares.offer(key, key.charAt(0)));
  await jest.advanceTimersByTimeAsync(2_000);
  void shares.offer('a3', 'a');
  await jest.advanceTimersByTimeAsync(10_000);
  expect(started).toEqual(['b1', 'c1', 'a1', 'a2', 'a3']);
});
