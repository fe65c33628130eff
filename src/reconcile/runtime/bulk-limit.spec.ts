import { BulkLimit } from './bulk-limit';

function start(slots = 16) {
  const time = { now: 0, active: 0 };
  const limit = new BulkLimit(slots, { now: () => time.now, activeMs: () => time.active });
  /** Lets one second pass for each share of busy time, and returns the slots after each. */
  const pass = (...shares: number[]) =>
    shares.map((share) => {
      time.now += 1_000;
      time.active += 1_000 * share;
      limit.sample();
      return limit.slots;
    });
  return { limit, pass };
}

test('busy seconds halve the slots down to two, and quiet ones add one each', () => {
  expect(start().pass(0.5, 1, 1, 1, 1, 0.5, 0.5)).toEqual([16, 8, 4, 2, 2, 3, 4]);
});

test('a worker with one slot never gets two', () => {
  expect(start(1).pass(1, 0)).toEqual([1, 1]);
});

test("timeouts of one tenant's machines change nothing", () => {
  const { limit, pass } = start();
  ['a', 'a', 'a'].forEach((tenant) => limit.noteTimeout(tenant));
  expect(pass(0, 0)).toEqual([16, 16]);
});

test("timeouts of two tenants' machines shrink the slots for ten seconds", () => {
  const { limit, pass } = start();
  ['a', 'b'].forEach((tenant) => limit.noteTimeout(tenant));
  expect(pass(...Array<number>(11).fill(0))).toEqual([8, 4, 2, 2, 2, 2, 2, 2, 2, 3, 4]);
});
