/** Runs on both queue backends: PostgreSQL by default, and Redis with TEST_REDIS_URL. */
import { once } from 'node:events';
import { Client } from 'pg';
import type { BullmqReconcileQueue } from '../../src/infrastructure/bullmq/bullmq-reconcile-queue';
import { dueKeys } from '../../src/infrastructure/prisma/reconcile/reconcile-sweep';
import { newId } from '../../src/platform/ids';
import { within } from '../../src/platform/within';
import { BulkLimit } from '../../src/reconcile/runtime/bulk-limit';
import { ReconcileWorker } from '../../src/reconcile/runtime/reconcile-worker';
import {
  createReconcileFixture,
  eventually,
  FakeReconciler,
  plan,
  silent,
  step,
  type ReconcileFixture,
} from '../support/reconcile-fixture';

describe(`reconcile queue on ${process.env['TEST_REDIS_URL'] === undefined ? 'PostgreSQL' : 'Redis'}`, () => {
  let world: ReconcileFixture;
  let sweeper: Client;
  beforeAll(async () => {
    world = await createReconcileFixture();
    sweeper = new Client(world.database.systemUrl);
    sweeper.on('error', () => undefined);
    await sweeper.connect();
    world.onClose(() => sweeper.end());
  });
  afterAll(() => world.close());

  it('settles every hint that is sent while the queue stops', async () => {
    const tenant = await world.tenant();
    const keys = [(await world.cluster(tenant)).key, (await world.cluster(tenant)).key];
    for (let round = 0; round < 5; round++) {
      const queue = await world.queue();
      await queue.ping();
      const hints = Promise.allSettled(Array.from({ length: 40 }, () => queue.enqueue(keys)));
      await queue.stop();
      await expect(within(20_000, hints)).resolves.toHaveLength(40);
    }
  });

  /** A replica: worker, loop and queue. Its clock stands still until the test moves it. */
  async function replica(
    queue: BullmqReconcileQueue,
    slots = 4,
    reconciler = new FakeReconciler(),
    owner?: string,
  ) {
    const time = { now: 0, active: 0 };
    const clock = () => time.now;
    const bulk = new BulkLimit(slots, { now: clock, activeMs: () => time.active });
    const loop = world.loop({ reconciler, queue }, owner === undefined ? {} : { owner });
    const worker = new ReconcileWorker({ queue, leases: world.leases, loop, bulk, log: silent, clock });
    await worker.start(owner);
    return { reconciler, worker, time };
  }

  const makeDue = (key: string) =>
    world.sql(
      `UPDATE reconcile_keys SET due_at = greatest(clock_timestamp(), started_at + interval '1 microsecond') WHERE key = $1`,
      [key],
    );

  test('an enqueued key is reconciled and its lease released', async () => {
    const { id, key } = await world.cluster(await world.tenant());
    const queue = await world.queue();
    const { reconciler } = await replica(queue);
    await queue.enqueue([key]);
    await eventually('the pass', () => reconciler.observed.includes(id));
    await eventually('the release', async () => ((await world.keyRow(key))?.due_in_ms ?? 0) > 60_000);
  });

  test('enqueuing a key several times during its reconcile causes exactly one more', async () => {
    const { id, key } = await world.cluster(await world.tenant());
    const queue = await world.queue();
    const reconciler = new FakeReconciler();
    let hinted = false;
    reconciler.onObserve = async () => {
      if (!hinted) {
        hinted = true;
        await makeDue(key);
        await queue.enqueue([key]);
        await queue.enqueue([key]);
        await queue.enqueue([key]);
      }
    };
    await replica(queue, 4, reconciler);
    await queue.enqueue([key]);
    await eventually(
      'the second pass',
      async () => reconciler.observed.length >= 2 && ((await world.keyRow(key))?.due_in_ms ?? 0) > 60_000,
    );
    expect(reconciler.observed).toEqual([id, id]);
  });

  test('delayed requeues run without a sweep, and enqueuing a key overrides its delay', async () => {
    const { key } = await world.cluster(await world.tenant());
    const queue = await world.queue();
    const reconciler = new FakeReconciler();
    const again = plan({ requeueAfterMs: 300 });
    reconciler.plans = [
      again,
      again,
      again,
      plan({ requeueAfterMs: 60_000 }),
      plan({ requeueAfterMs: 60_000 }),
    ];
    const wake = jest.spyOn(queue, 'wake');
    await replica(queue, 4, reconciler);
    await queue.enqueue([key]);
    await eventually('three wake-ups', () => reconciler.observed.length >= 4);
    expect(wake.mock.calls.length).toBeGreaterThanOrEqual(3);
    await eventually('the release', async () => ((await world.keyRow(key))?.due_in_ms ?? 0) > 10_000);
    await makeDue(key);
    await queue.enqueue([key]);
    await eventually('the hinted pass', () => reconciler.observed.length === 5);
  });

  test('two replicas reconcile every enqueued key, and never one key concurrently', async () => {
    const tenant = await world.tenant();
    const keys = await Promise.all(Array.from({ length: 20 }, async () => (await world.cluster(tenant)).key));
    const name = `q${newId()}`;
    const inside = new Set<string>();
    let doubled = false;
    const reconciler = new FakeReconciler();
    reconciler.onObserve = async (id) => {
      doubled ||= inside.has(id);
      inside.add(id);
      await world.sql('SELECT pg_sleep(0.005)');
      inside.delete(id);
    };
    const one = await world.queue(4, name);
    const two = await world.queue(4, name);
    await replica(one, 4, reconciler);
    await replica(two, 4, reconciler);
    for (let round = 0; round < 5; round += 1) {
      await Promise.all(keys.map(makeDue));
      await Promise.all([one.enqueue(keys), two.enqueue(keys)]);
    }
    await eventually('all are settled', async () => {
      const rows = await Promise.all(keys.map((key) => world.keyRow(key)));
      return rows.every((row) => row?.owner === null && row.due_in_ms > 60_000);
    });
    expect(doubled).toBe(false);
    expect(new Set(reconciler.observed).size).toBe(20);
  });

  test('a restarted worker reconciles the keys of its predecessor without waiting for their leases', async () => {
    const { id, key } = await world.cluster(await world.tenant());
    const name = `q${newId()}`;
    // One slot: with another it would take the successor's job too.
    const dead = await world.queue(1, name);
    const buried = new AbortController();
    await dead.start(async () => {
      await world.leases.acquire(key, 'slot', 60_000);
      await once(buried.signal, 'abort'); // it has the job, and never ends it
    });
    await dead.enqueue([key]);
    try {
      await eventually(
        'the job and the lease are taken',
        async () => (await world.keyRow(key))?.owner === 'slot',
      );
      const queue = await world.queue(4, name);
      const { reconciler } = await replica(queue, 4, undefined, 'slot');
      await eventually('the pass', () => reconciler.observed.includes(id), 5_000);
    } finally {
      buried.abort();
    }
  });

  test('the sweep refills an empty queue with due keys that are not leased', async () => {
    const tenant = await world.tenant();
    const { id, key } = await world.cluster(tenant);
    const held = await world.cluster(tenant);
    await world.leases.acquire(held.key, 'alive', 60_000);
    const queue = await world.queue(4); // an empty one: nothing was ever sent to it
    const { reconciler } = await replica(queue);
    const due = await dueKeys(sweeper);
    expect(due).toContain(key);
    expect(due).not.toContain(held.key);
    await queue.enqueue(due);
    await eventually('the pass', () => reconciler.observed.includes(id));
  });

  test('the sweep takes one key of each tenant before the second of any', async () => {
    await world.sql(`UPDATE reconcile_keys SET due_at = now() + interval '1 hour'`);
    const crowd = await world.tenant();
    const single = await world.tenant();
    const crowded = new Set<string>();
    for (let n = 0; n < 10; n += 1) {
      crowded.add((await world.cluster(crowd)).key);
    }
    const { key } = await world.cluster(single);
    const due = await dueKeys(sweeper);
    expect(due).toHaveLength(11);
    expect(due.indexOf(key)).toBeLessThan(2);
    expect(due.slice(2).every((other) => crowded.has(other))).toBe(true);
  });

  describe('under load', () => {
    const gates = new Map<string, () => void>();
    let reconciler: FakeReconciler;
    let held: Set<string>;
    const letGo = (id: string) => {
      held.delete(id);
      gates.get(id)?.();
    };
    beforeEach(() => {
      held = new Set();
      reconciler = new FakeReconciler();
      reconciler.onObserve = (id) =>
        held.has(id) ? new Promise((go) => gates.set(id, go)) : Promise.resolve();
    });
    afterEach(() => [...held].forEach(letGo));

    /** A new tenant's clusters, the oldest work first. */
    async function clusters(count: number, urgency = 'urgent') {
      const tenant = await world.tenant();
      const made = [];
      for (let n = 0; n < count; n += 1) {
        const cluster = await world.cluster(tenant);
        await world.sql(
          `UPDATE reconcile_keys SET urgency = $2, bulk_since = now() - interval '2 minutes', started_at = now() - interval '1 second' WHERE key = $1`,
          [cluster.key, urgency],
        );
        made.push(cluster);
      }
      return { ids: made.map(({ id }) => id), keys: made.map(({ key }) => key) };
    }
    const observed = (count: number) =>
      eventually(`${count} reconciles`, () => reconciler.observed.length >= count);

    test.each(['urgent', 'bulk'])(
      "in %s work, a tenant's oldest key goes first, and then another tenant's that was enqueued last",
      async (urgency) => {
        const crowd = await clusters(8, urgency);
        const guest = await clusters(1, urgency);
        const queue = await world.queue(1);
        await queue.enqueue(crowd.keys.toReversed());
        await queue.enqueue(guest.keys);
        await replica(queue, 1, reconciler);
        await observed(9);
        expect(reconciler.observed.slice(0, 3)).toEqual([crowd.ids[0], guest.ids[0], crowd.ids[1]]);
      },
    );

    test("a tenant's only new operation goes before the oldest of another tenant's backlog", async () => {
      const crowd = await clusters(2, 'bulk');
      const guest = await clusters(1, 'bulk');
      await world.sql('UPDATE reconcile_keys SET bulk_since = now() WHERE key = ANY($1)', [guest.keys]);
      const queue = await world.queue(1);
      await queue.enqueue(crowd.keys);
      await queue.enqueue(guest.keys);
      await replica(queue, 1, reconciler);
      await observed(3);
      expect(reconciler.observed.slice(0, 3)).toEqual([...guest.ids, ...crowd.ids]);
    });

    test.each([
      ['bulk', 'urgent'],
      ['urgent', 'bulk'],
    ])('%s work that fills its slots holds up no %s work', async (full, other) => {
      const crowd = await clusters(4, full);
      const guest = await clusters(1, other);
      held = new Set(crowd.ids);
      const queue = await world.queue(2);
      await replica(queue, 2, reconciler);
      await queue.enqueue(crowd.keys);
      await observed(2);
      await queue.enqueue(guest.keys);
      await observed(3);
      expect(reconciler.observed.slice(2)).toEqual(guest.ids);
    });

    test("a reconcile that has waited for three seconds frees its slot for another tenant's", async () => {
      const broken = await clusters(1);
      const guest = await clusters(1);
      held = new Set(broken.ids);
      const queue = await world.queue(1);
      const { time } = await replica(queue, 1, reconciler);
      await queue.enqueue([...broken.keys, ...guest.keys]);
      await observed(1);
      time.now += 3_000;
      await observed(2);
      expect(reconciler.observed).toEqual([...broken.ids, ...guest.ids]);
    });

    test('bulk steps of an urgent reconcile wait for a bulk slot, and the cluster is checked meanwhile', async () => {
      const crowd = await clusters(1, 'bulk');
      const running = await clusters(1);
      held = new Set(crowd.ids);
      const queue = await world.queue(1);
      await replica(queue, 1, reconciler);
      await queue.enqueue(crowd.keys);
      await observed(1);
      const upgrade = plan({ steps: [step('Upgrade')], urgency: 'bulk-with-checks' });
      // A hint may cause an additional check, so the plan depends on the cluster and not on the order of the reconciles.
      reconciler.plan = (id = '') =>
        running.ids.includes(id) && reconciler.executed.length === 0 ? upgrade : plan();
      const isQueued = (fence: number) => async () =>
        (
          await world.sql(
            `SELECT FROM reconcile_keys WHERE key = ANY($1) AND queued_since IS NOT NULL AND owner IS NULL AND fence >= $2`,
            [running.keys, fence],
          )
        ).length === 1;
      await queue.enqueue(running.keys);
      await eventually('the upgrade is queued', isQueued(1));
      await world.sql(
        `UPDATE reconcile_keys SET started_at = now() - interval '1 minute' WHERE key = ANY($1)`,
        [running.keys],
      );
      await queue.enqueue(running.keys);
      await eventually('it is checked, and queued again', isQueued(2));
      expect(reconciler.executed).toEqual([]);
      crowd.ids.forEach(letGo);
      await eventually('the upgrade', () => reconciler.executed.length === 1);
    });
  });

  test('stopping a worker waits for the running reconcile', async () => {
    const { key } = await world.cluster(await world.tenant());
    const queue = await world.queue();
    const reconciler = new FakeReconciler();
    let go = (): void => undefined;
    reconciler.onObserve = () => new Promise<void>((resolve) => (go = resolve));
    const { worker } = await replica(queue, 4, reconciler);
    await queue.enqueue([key]);
    await eventually('the pass stands', () => reconciler.observed.length === 1);
    let closed = false;
    const closing = worker.stop().then(() => (closed = true));
    await world.sql('SELECT pg_sleep(0.1)');
    expect(closed).toBe(false);
    go();
    await closing;
    expect(await world.keyRow(key)).toMatchObject({ owner: null, failures: 0 });
  });

  test('finished jobs are removed from the PostgreSQL queue', async () => {
    if (process.env['TEST_REDIS_URL'] === undefined) {
      const [rows] = await world.sql<{ jobs: number }>(
        `SELECT count(*)::int AS jobs FROM bullmq.job WHERE state IN ('completed', 'failed')`,
      );
      expect(rows?.jobs).toBe(0);
    }
  });
});
