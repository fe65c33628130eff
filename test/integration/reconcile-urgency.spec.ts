import { PgQueuePlaces } from '../../src/infrastructure/prisma/reconcile/queue-places';
import { WATCHED_MS } from '../../src/reconcile/runtime/idle-watch';
import type { Lease } from '../../src/reconcile/runtime/lease';
import {
  createReconcileFixture,
  FakeReconciler,
  plan,
  step,
  type ReconcileFixture,
} from '../support/reconcile-fixture';
import { PgLeaseRepository } from '../../src/infrastructure/prisma/reconcile/reconcile-leases';

let world: ReconcileFixture;
let tenant: string;
beforeAll(async () => {
  world = await createReconcileFixture();
  tenant = await world.tenant();
});
afterAll(() => world.close());

test.each([
  ['bulk-with-checks', 'urgent'],
  ['bulk', 'bulk'],
] as const)('after a disruptive step of %s work, the key is queued as %s', async (urgency, workClass) => {
  const { key } = await world.cluster(tenant);
  const reconciler = new FakeReconciler();
  reconciler.plans = [plan({ steps: [step('Upgrade', { disruptive: true })], urgency })];
  expect(await world.loop({ reconciler }).run(key)).toBe('requeued');
  expect(await new PgQueuePlaces(world.pool).placeOf(key)).toMatchObject({ workClass });
});

test('an upgrade whose disruptive step fails is urgent', async () => {
  const { key } = await world.cluster(tenant);
  const reconciler = new FakeReconciler();
  reconciler.plans = [plan({ steps: [step('Upgrade', { disruptive: true })], urgency: 'bulk-with-checks' })];
  reconciler.execute = () => Promise.reject(new Error('the answer was lost'));
  expect(await world.loop({ reconciler }).run(key)).toBe('failed');
  expect(await new PgQueuePlaces(world.pool).placeOf(key)).toMatchObject({ workClass: 'urgent' });
});

describe('a queued upgrade whose last reconcile was a minute ago', () => {
  async function queued(watchedForMs?: number) {
    const { key } = await world.cluster(tenant);
    const kept: Lease[] = [];
    const reconciler = Object.assign(new FakeReconciler(), {
      watch: () => Promise.resolve({ isHealthy: () => Promise.resolve(true) }),
    });
    reconciler.plans = [
      plan({ steps: [step('Upgrade')], urgency: 'bulk-with-checks', ...(watchedForMs && { watchedForMs }) }),
    ];
    const loop = world.loop({ reconciler, idle: { keep: (lease) => void kept.push(lease) } });
    expect(await loop.run(key, () => false)).toBe('queued');
    await world.sql(
      `UPDATE reconcile_keys SET started_at = started_at - interval '1 minute' WHERE key = $1`,
      [key],
    );
    const workClass = async () => (await new PgQueuePlaces(world.pool).placeOf(key))?.workClass;
    return { key, kept, loop, workClass };
  }

  test('is checked as urgent work if nobody watches it', async () => {
    expect(await (await queued()).workClass()).toBe('urgent');
  });

  test('stays due as bulk work while its probes succeed', async () => {
    const { key, kept, loop, workClass } = await queued(600_000);
    expect(await workClass()).toBe('bulk');
    expect(await world.leases.postpone(kept, WATCHED_MS)).toEqual([key]);
    expect(await workClass()).toBe('bulk');
    expect(await loop.run(key)).toBe('settled');
  });

  test('is checked as urgent work after a failed probe', async () => {
    const { key, kept, workClass } = await queued(600_000);
    expect(await world.leases.postpone(kept, 0)).toEqual([key]);
    expect(await workClass()).toBe('urgent');
  });

  test('is checked as urgent work, and no longer postponed, once its watcher has died', async () => {
    const { key, kept, workClass } = await queued(600_000);
    await world.sql('UPDATE reconcile_keys SET check_at = now() WHERE key = $1', [key]);
    expect(await world.leases.postpone(kept, WATCHED_MS)).toEqual([]);
    expect(await workClass()).toBe('urgent');
  });

  test('is not postponed by a statement that began before its hint was written', async () => {
    const { key, kept } = await queued(600_000);
    const earlier = await world.pool.connect();
    try {
      await earlier.query('BEGIN');
      await world.sql('UPDATE reconcile_keys SET due_at = now(), check_at = NULL WHERE key = $1', [key]);
      const leases = new PgLeaseRepository(earlier as unknown as typeof world.pool);
      expect(await leases.postpone(kept, WATCHED_MS)).toEqual([]);
    } finally {
      await earlier.query('ROLLBACK').finally(() => earlier.release());
    }
  });

  test('is checked as urgent work a minute after a worker took it and died', async () => {
    const { key, workClass } = await queued(600_000);
    await world.leases.acquire(key, 'killed', 0);
    await world.sql(`UPDATE reconcile_keys SET started_at = now() - interval '1 minute' WHERE key = $1`, [
      key,
    ]);
    expect(await workClass()).toBe('urgent');
  });
});
