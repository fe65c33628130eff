import { A_SPEC } from '../../../test/support/a-cluster';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../shared/units';
import { extendLifetime, lifetimeAfterSync, lifetimeOf, type Lifetime } from './lifetime';
import { isCheckDue, planExpiry, type ExpiryFacts } from './plan-expiry';

const START = Date.UTC(2027, 0, 1);
const TICK_MS = 5_000;

/** A cluster and its job. `elapsedMs` is the time that has really passed, and `offsetMs` the clock's error. */
class Run {
  lifetime: Lifetime | undefined;
  facts: { -readonly [K in 'hold' | 'backups' | 'isInTemplate']: ExpiryFacts[K] } = {
    hold: undefined,
    backups: undefined,
    isInTemplate: true,
  };
  elapsedMs = 0;
  offsetMs = 0;
  /** The events and actions, each with the minute in which it happened. */
  readonly log: [what: string, minute: number][] = [];

  constructor(ttlSeconds = 4 * 3600) {
    this.lifetime = lifetimeOf(lifetimeAfterSync(undefined, { ...A_SPEC, ttlSeconds }, this.now)!);
  }

  get now(): Date {
    return new Date(START + this.elapsedMs + this.offsetMs);
  }

  until(minute: number): this {
    while (this.elapsedMs < minute * MINUTE_MS) {
      this.elapsedMs += TICK_MS;
      this.check();
    }
    return this;
  }

  private check(): void {
    const { lifetime, now } = this;
    if (lifetime === undefined || !isCheckDue(lifetime.expiry, now)) {
      return;
    }
    const { event, action, ...plan } = planExpiry({ name: 'shop', lifetime, now, ...this.facts });
    this.lifetime = action === 'delete' ? undefined : lifetimeOf(plan.lifetime);
    const what = action ?? event?.reason;
    if (what !== undefined) {
      this.log.push([what, this.elapsedMs / MINUTE_MS]);
    }
  }
}

test.each([
  [60, 35 / 60, 1],
  [4 * 3600, 179, 240],
  [5 * 86_400, 4 * 1440 - 1, 5 * 1440],
])('a lifetime of %d seconds is announced in minute %d, and deletes in minute %d', (ttl, notice, end) => {
  expect(new Run(ttl).until(end + 5).log).toEqual([
    ['Expiring', notice],
    ['delete', end],
  ]);
});

test('a hold that outlasts the lifetime is reported once, and a full notice follows it', () => {
  const run = new Run().until(230);
  run.facts.hold = 'Paused';
  expect(run.until(600).lifetime?.expiry.blocker).toBe('Paused');
  run.facts.hold = undefined;
  expect(run.until(610).lifetime?.expiresAt).toEqual(new Date(START + 661 * MINUTE_MS));
  expect(run.until(700).log.slice(1)).toEqual([
    ['ExpiryBlocked', 240],
    ['Expiring', 601],
    ['delete', 661],
  ]);
});

test.each([DAY_MS, -DAY_MS, 400 * DAY_MS])('a clock step of %d ms uses up none of the lifetime', (stepMs) => {
  const run = new Run().until(10);
  run.offsetMs = stepMs;
  const [what, minute] = run.until(300).log.at(-1)!;
  expect([what, Math.round(minute)]).toEqual(['delete', 240]);
});

test('a clock that steps forward and back during the notice gives a full notice again', () => {
  const run = new Run().until(230);
  run.offsetMs = HOUR_MS;
  run.until(235).offsetMs = 0;
  const [notice, deletion] = run.until(400).log.slice(-2);
  expect([notice?.[0], deletion?.[0], Math.round(deletion![1] - notice![1])]).toEqual([
    'Expiring',
    'delete',
    60,
  ]);
  expect(notice![1]).toBeGreaterThan(235);
});

test('a step too small to be a jump counts for at most half of a short notice', () => {
  const run = new Run(60).until(35 / 60);
  run.offsetMs = 50_000;
  expect(run.until(40 / 60).log.map(([what]) => what)).toEqual(['Expiring']);
});

describe('with backups', () => {
  const withBackup = (day: number, areFailing = false): ExpiryFacts['backups'] => ({
    newestAt: new Date(START + day * DAY_MS).toISOString(),
    areFailing,
  });

  test('only a backup that is newer than those before the end lets the deletion begin', () => {
    const run = new Run();
    run.facts.backups = withBackup(0);
    run.until(245).facts.backups = withBackup(-1);
    run.until(250).facts.backups = withBackup(1);
    expect(run.until(300).log.slice(1)).toEqual([
      ['back-up', 240],
      ['delete', 251],
    ]);
  });

  test.each([
    ['fails', true, 255],
    ['never finishes', false, 300],
  ])('a backup that %s is reported, and its success starts a full notice', (_, areFailing, minute) => {
    const run = new Run();
    run.facts.backups = withBackup(0, areFailing);
    run.until(2000).facts.backups = withBackup(1);
    expect(run.until(2070).log.slice(2)).toEqual([
      ['ExpiryBlocked', minute],
      ['Expiring', 2001],
      ['back-up', 2061],
    ]);
  });
});

test('an end whose template has lost its ttl is removed', () => {
  const run = new Run().until(230);
  run.facts.isInTemplate = false;
  expect(run.until(300).log.slice(1)).toEqual([['LifetimeRemoved', 231]]);
});

test('an extension just after the clock was set back keeps its whole length', () => {
  const run = new Run().until(230);
  run.offsetMs = -HOUR_MS;
  run.lifetime = extendLifetime(run.lifetime!, 2 * 3600, run.now);
  expect(run.until(400).log.at(-1)).toEqual(['delete', 350]);
});
