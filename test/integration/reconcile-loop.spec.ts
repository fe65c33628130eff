import { failingCondition } from '../../src/domain/planner/status/failing-condition';
import type { Condition } from '../../src/domain/shared/condition';
import { DomainError } from '../../src/domain/shared/errors';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { PrismaClusterStateRepository } from '../../src/infrastructure/prisma/clusters/prisma-cluster-state.repository';
import { systemClientOf } from '../../src/infrastructure/prisma/reconcile/reconcile-fenced-writes';
import { newId } from '../../src/platform/ids';
import { SLOW_RESYNC_MS } from '../../src/reconcile/runtime/backoff';
import { WATCHED_MS } from '../../src/reconcile/runtime/idle-watch';
import { FencedOut, type Lease } from '../../src/reconcile/runtime/lease';
import {
  createReconcileFixture,
  eventually,
  FakeReconciler,
  plan,
  step,
  type ReconcileFixture,
} from '../support/reconcile-fixture';
import { NOT_PROBED } from '../../src/domain/planner/model/verdict';
import { NONE_RUNNING } from '../../src/domain/versions/running-versions';
import { WorkerLags } from '../../src/domain/shared/worker-lags';
import { reportOf } from '../support/a-report';

interface JournalRow {
  type: string;
  outcome: string | null;
  error: string | null;
}

describe('reconcile loop', () => {
  let world: ReconcileFixture;
  let tenant: string;
  beforeAll(async () => {
    world = await createReconcileFixture();
    tenant = await world.tenant();
  });
  afterAll(() => world.close());

  const journalOf = (id: string) =>
    world.sql<JournalRow>(
      'SELECT type, outcome, error FROM step_journal WHERE cluster_id = $1 ORDER BY started_at, id',
      [id],
    );

  /** A promise that the test resolves. */
  function gate() {
    let open = (): void => undefined;
    const passed = new Promise<void>((resolve) => (open = resolve));
    return { passed, open };
  }

  /** Starts a reconcile that blocks in `observe` until the test releases it. */
  async function standing(key: string, options: { leaseMs?: number } = {}) {
    const reconciler = new FakeReconciler();
    const { passed, open } = gate();
    let lease: Lease | undefined;
    reconciler.onObserve = (_id, held) => {
      lease = held;
      return passed;
    };
    const ended = world.loop({ reconciler }, options).run(key);
    const held = await eventually('the pass stands in observe', () => lease);
    return { reconciler, lease: held, open, ended };
  }

  /** Returns the cluster repository, and a lease on a new cluster. */
  async function storeHolding() {
    const { id, key } = await world.cluster(tenant);
    const acquired = await world.leases.acquire(key, 'me', 10_000);
    if (acquired.is !== 'acquired') {
      throw new Error(acquired.is);
    }
    const prisma = new SystemPrisma({ url: world.database.systemUrl, poolSize: 1 });
    world.onClose(() => prisma.$disconnect());
    return { id, lease: acquired.lease, store: new PrismaClusterStateRepository(prisma, world.writes) };
  }

  test('a key that one loop is reconciling is busy for another', async () => {
    const { key } = await world.cluster(tenant);
    const first = await standing(key);
    const other = new FakeReconciler();
    expect(await world.loop({ reconciler: other }).run(key)).toBe('busy');
    first.open();
    expect(await first.ended).toBe('settled');
    expect(other.observed).toEqual([]);
  });

  test('four racing loops never reconcile one key concurrently', async () => {
    const { id, key } = await world.cluster(tenant);
    let inside = 0;
    let most = 0;
    const reconciler = new FakeReconciler();
    reconciler.onObserve = async () => {
      most = Math.max(most, (inside += 1));
      await world.sql('SELECT 1');
      inside -= 1;
    };
    const loops = [0, 1, 2, 3].map(() => world.loop({ reconciler }));
    for (let round = 0; round < 10; round += 1) {
      await world.sql('UPDATE reconcile_keys SET due_at = now() WHERE key = $1', [key]);
      await Promise.all(loops.map((loop) => loop.run(key)));
    }
    expect(most).toBe(1);
    expect(reconciler.observed.length).toBeGreaterThanOrEqual(10);
    expect(reconciler.observed.every((seen) => seen === id)).toBe(true);
  });

  test('an expired lease is taken over with a higher fence, and its old owner cannot write', async () => {
    const { id, key } = await world.cluster(tenant);
    const dead = await world.leases.acquire(key, 'dead', 100);
    if (dead.is !== 'acquired') {
      throw new Error(dead.is);
    }
    await world.journal.begin(dead.lease, step('ApplyConfig'));
    const successor = new FakeReconciler();
    let heirs: Lease | undefined;
    successor.onObserve = (_id, lease) => {
      heirs = lease;
      return Promise.resolve();
    };
    await eventually(
      'the takeover',
      async () => (await world.loop({ reconciler: successor }).run(key)) === 'settled',
    );
    expect(heirs?.fence).toBe(dead.lease.fence + 1n);
    expect(await journalOf(id)).toEqual([{ type: 'ApplyConfig', outcome: 'abandoned', error: null }]);

    const late = world.writes.run(dead.lease, (tx) =>
      systemClientOf(tx).cluster.update({ where: { id }, data: { state: 'Late' } }),
    );
    await expect(late).rejects.toThrow(FencedOut);
    await expect(world.journal.begin(dead.lease, step('Reset'))).rejects.toThrow(FencedOut);
    await expect(
      world.leases.release(dead.lease, { dueInMs: 0, failures: 0, lastError: undefined }),
    ).rejects.toThrow(FencedOut);
    expect(await world.leases.extend(dead.lease, 1000)).toBe(false);
    const [row] = await world.sql<{ state: string }>('SELECT state FROM clusters WHERE id = $1', [id]);
    expect(row?.state).toBe('Pending');
  });

  test('a restarted process revokes its own former leases and no others', async () => {
    const mine = await world.cluster(tenant);
    const others = await world.cluster(tenant);
    const dead = await world.leases.acquire(mine.key, 'slot', 60_000);
    await world.leases.acquire(others.key, 'replica', 60_000);
    if (dead.is !== 'acquired') {
      throw new Error(dead.is);
    }
    await world.journal.begin(dead.lease, step('ApplyConfig'));
    const due = await world.leases.revokeAll('slot');
    expect(due).toContain(mine.key);
    expect(due).not.toContain(others.key);
    await expect(world.writes.run(dead.lease, () => Promise.resolve())).rejects.toThrow(FencedOut);
    await expect(world.journal.begin(dead.lease, step('Reset'))).rejects.toThrow(FencedOut);

    const successor = new FakeReconciler();
    expect(await world.loop({ reconciler: successor }, { owner: 'slot' }).run(mine.key)).toBe('settled');
    expect(await journalOf(mine.id)).toEqual([{ type: 'ApplyConfig', outcome: 'abandoned', error: null }]);
    expect(await world.loop({ reconciler: successor }, { owner: 'slot' }).run(others.key)).toBe('busy');
    await expect(
      world.leases.release(dead.lease, { dueInMs: 0, failures: 0, lastError: undefined }),
    ).rejects.toThrow(FencedOut);
  });

  test('a takeover waits for a write in flight, but enqueues and heartbeats do not', async () => {
    const { id, key } = await world.cluster(tenant);
    const slow = await world.leases.acquire(key, 'slow', 1);
    if (slow.is !== 'acquired') {
      throw new Error(slow.is);
    }
    const { passed, open } = gate();
    let writing = false;
    const write = world.writes.run(slow.lease, async (tx) => {
      await systemClientOf(tx).cluster.update({ where: { id }, data: { state: 'Written' } });
      writing = true;
      await passed;
    });
    await eventually('the write stands', () => writing);
    expect(await world.leases.extend(slow.lease, 1)).toBe(true);
    await world.sql('UPDATE reconcile_keys SET due_at = now() WHERE key = $1', [key]);
    await eventually(
      'the lease runs out',
      async () =>
        (await world.sql('SELECT 1 FROM reconcile_keys WHERE key = $1 AND lease_expires_at < now()', [key]))
          .length === 1,
    );
    expect((await world.leases.acquire(key, 'successor', 1000)).is).toBe('busy');
    open();
    await write;
    expect(await world.leases.acquire(key, 'successor', 1000)).toMatchObject({
      is: 'acquired',
      takenOver: true,
    });
  });

  test('the heartbeat keeps the lease of a long reconcile', async () => {
    const { key } = await world.cluster(tenant);
    const intervals = jest.spyOn(global, 'setInterval');
    const long = await standing(key, { leaseMs: 600_000 });
    const [heartbeat] = intervals.mock.calls.find(([, ms]) => ms === 200_000) ?? [];
    intervals.mockRestore();
    await world.sql('UPDATE reconcile_keys SET lease_expires_at = now() WHERE key = $1', [key]);
    heartbeat?.();
    const leased = 'SELECT FROM reconcile_keys WHERE key = $1 AND lease_expires_at > now()';
    await eventually('the lease is renewed', async () => (await world.sql(leased, [key])).length === 1);
    expect(await world.loop({ reconciler: new FakeReconciler() }).run(key)).toBe('busy');
    long.open();
    expect(await long.ended).toBe('settled');
  });

  test('a reconcile that lost its lease runs no steps and ends as fenced-out', async () => {
    const { id, key } = await world.cluster(tenant);
    const reconciler = new FakeReconciler();
    reconciler.plans = [plan({ steps: [step('First'), step('Second')] })];
    reconciler.onStatus = async () => {
      await world.sql(`UPDATE reconcile_keys SET owner = 'other', fence = fence + 1 WHERE key = $1`, [key]);
    };
    expect(await world.loop({ reconciler }).run(key)).toBe('fenced-out');
    expect(reconciler.executed).toEqual([]);
    expect(await journalOf(id)).toEqual([]);
    expect(await world.metrics.registry.metrics()).toMatch(/quorate_fenced_out_total\{kind="cluster"\} 1/);
  });

  test('a key that becomes due during its reconcile is enqueued again', async () => {
    const { key } = await world.cluster(tenant);
    const hinted: string[] = [];
    const reconciler = new FakeReconciler();
    reconciler.onObserve = async () => {
      await world.sql(
        `UPDATE reconcile_keys SET due_at = greatest(clock_timestamp(), started_at + interval '1 microsecond') WHERE key = $1`,
        [key],
      );
    };
    const queue = {
      enqueue: (keys: readonly string[]) => Promise.resolve(void hinted.push(...keys)),
      wake: () => Promise.resolve(),
    };
    expect(await world.loop({ reconciler, queue }).run(key)).toBe('settled');
    expect(hinted).toEqual([key]);
    expect((await world.keyRow(key))?.due_in_ms).toBeLessThanOrEqual(0);
  });

  test('a settled object is due again in about an hour, without a timer', async () => {
    const { key } = await world.cluster(tenant);
    let wakes = 0;
    const queue = { enqueue: () => Promise.resolve(), wake: () => Promise.resolve(void (wakes += 1)) };
    const loop = world.loop({ reconciler: new FakeReconciler(), queue });
    expect(await loop.run(key)).toBe('settled');
    const row = await world.keyRow(key);
    expect(row).toMatchObject({ owner: null, failures: 0, last_error: null });
    expect(Math.abs((row?.delay_ms ?? 0) - SLOW_RESYNC_MS)).toBeLessThan(10_000);
    expect(await loop.run(key)).toBe('not-due');
    expect(wakes).toBe(0);
  });

  test('a waiting cluster backs off until it changes or a deadline is due', async () => {
    const { key } = await world.cluster(tenant);
    const reconciler = new FakeReconciler();
    const loop = world.loop({ reconciler, jitter: () => 1 });
    const waits: number[] = [];
    for (const [hasChanged, planValidMs] of [
      [true, Infinity],
      [false, Infinity],
      [false, Infinity],
      [false, 3_000],
      [true, Infinity],
    ] as const) {
      Object.assign(reconciler, { hasChanged, planValidMs });
      reconciler.plans = [plan({ requeueAfterMs: 10_000, longestWaitMs: 60_000 })];
      expect(await loop.run(key)).toBe('requeued');
      waits.push(Math.round(((await world.keyRow(key))?.delay_ms ?? 0) / 1000));
      // The time is over: all of it lies further back.
      await world.sql(
        `UPDATE reconcile_keys SET finished_at = finished_at - (due_at - now()), due_at = now() WHERE key = $1`,
        [key],
      );
    }
    expect(waits).toEqual([10, 12, 14, 3, 10]);
  });

  test('runs steps in order up to the first disruptive one, then requeues', async () => {
    const { id, key } = await world.cluster(tenant);
    const reconciler = new FakeReconciler();
    const disruptive = { disruptive: true };
    reconciler.plans = [
      plan({
        steps: [step('A'), step('B'), step('Reboot', disruptive), step('C'), step('Reset', disruptive)],
      }),
    ];
    expect(await world.loop({ reconciler }).run(key)).toBe('requeued');
    expect(reconciler.executed).toEqual(['A', 'B', 'Reboot']);
    expect((await journalOf(id)).map((row) => [row.type, row.outcome])).toEqual([
      ['A', 'done'],
      ['B', 'done'],
      ['Reboot', 'done'],
    ]);
    expect((await world.keyRow(key))?.delay_ms).toBeLessThan(1000);
  });

  test('runs parallel steps together, and observes again in the same reconcile', async () => {
    const { key } = await world.cluster(tenant);
    const reconciler = new FakeReconciler();
    const { passed, open } = gate();
    let inside = 0;
    reconciler.onExecute = () => {
      inside += 1;
      if (inside === 3) {
        open();
      }
      return passed;
    };
    const together = { parallel: true };
    reconciler.plans = [plan({ steps: [step('A', together), step('B', together), step('C', together)] })];
    expect(await world.loop({ reconciler }).run(key)).toBe('settled');
    expect(reconciler.observed).toHaveLength(2);
  });

  test('a step that keeps failing on one machine does not block later steps', async () => {
    const { id, key } = await world.cluster(tenant);
    const reconciler = new FakeReconciler();
    const silent = step('ApplyConfig', { parallel: true, target: 'silent' });
    const wanted = plan({ steps: [silent, step('Remediate', { disruptive: true })] });
    reconciler.plans = [wanted, wanted];
    reconciler.onExecute = ({ type }) =>
      type === silent.type
        ? Promise.reject(new DomainError('unavailable', 'MACHINE_UNREACHABLE', 'no answer'))
        : Promise.resolve();
    const loop = world.loop({ reconciler });
    expect(await loop.run(key)).toBe('failed');
    await world.sql('UPDATE reconcile_keys SET due_at = now() WHERE key = $1', [key]);
    expect(await loop.run(key)).toBe('requeued');
    expect((await journalOf(id)).map((row) => [row.type, row.outcome])).toEqual([
      ['ApplyConfig', 'failed'],
      ['Remediate', 'done'],
    ]);
  });

  test('a step is journaled before it runs', async () => {
    const { id, key } = await world.cluster(tenant);
    const reconciler = new FakeReconciler();
    const seen: unknown[] = [];
    reconciler.plans = [plan({ steps: [step('ApplyConfig', { deadlineMs: 60_000 })] })];
    reconciler.onExecute = async () => {
      seen.push(
        ...(await world.sql(
          `SELECT type, outcome, finished_at, fence::int, owner, extract(epoch FROM deadline_at - started_at)::int AS seconds
           FROM step_journal WHERE cluster_id = $1`,
          [id],
        )),
      );
    };
    await world.loop({ reconciler }, { owner: 'me' }).run(key);
    expect(seen).toEqual([
      { type: 'ApplyConfig', outcome: null, finished_at: null, fence: 1, owner: 'me', seconds: 60 },
    ]);
  });

  test('a failure backs off and records its error, which a success clears', async () => {
    const { id, key } = await world.cluster(tenant);
    const reconciler = new FakeReconciler();
    const loop = world.loop({ reconciler });
    const wanted = plan({ steps: [step('Reach'), step('Never')] });
    reconciler.onExecute = () => Promise.reject(new DomainError('unavailable', 'AGENT_OFFLINE', 'no answer'));
    for (const [failures, delay] of [
      [1, 750],
      [2, 1500],
      [3, 3000],
    ] as const) {
      reconciler.plans = [wanted];
      await world.sql('UPDATE reconcile_keys SET due_at = now() WHERE key = $1', [key]);
      expect(await loop.run(key)).toBe('failed');
      const row = await world.keyRow(key);
      expect(row).toMatchObject({ failures, last_error: 'AGENT_OFFLINE: no answer', owner: null });
      expect(Math.abs((row?.delay_ms ?? 0) - delay)).toBeLessThan(500);
      expect(reconciler.shown).toHaveLength(failures < 3 ? 0 : 1); // one or two in a row are nobody's concern
    }
    expect(reconciler.executed).toEqual(['Reach', 'Reach', 'Reach']);
    expect((await journalOf(id)).map((row) => row.outcome)).toEqual(['failed', 'failed', 'failed']);
    await world.sql('UPDATE reconcile_keys SET due_at = now() WHERE key = $1', [key]);
    expect(await loop.run(key)).toBe('settled');
    expect(await world.keyRow(key)).toMatchObject({ failures: 0, last_error: null });
  });

  test('a repeated failure condition is written only once', async () => {
    const { id, lease, store } = await storeHolding();
    const failure = failingCondition(new DomainError('unavailable', 'AGENT_OFFLINE', 'no answer'));
    await store.putCondition(lease, failure, new Date());
    await store.putCondition(lease, failure, new Date());
    const [row] = await world.sql<{ conditions: Condition[]; version: number }>(
      'SELECT conditions, version FROM clusters WHERE id = $1',
      [id],
    );
    expect(row?.conditions).toEqual([expect.objectContaining(failure)]);
    expect(row?.version).toBe(2);
    const told = await world.sql('SELECT 1 FROM outbox WHERE object_id = $1', [id]);
    expect(told).toHaveLength(1);
  });

  test('an operation that ended during a reconcile does not restart', async () => {
    const { id, lease, store } = await storeHolding();
    const operation = { id: newId(), kind: 'upgrade', generation: 1, steps: [], createdAt: new Date() };
    await world.sql(
      `INSERT INTO operations (id, tenant_id, cluster_id, kind, state, message, requested_by)
       VALUES ($1, $2, $3, 'upgrade', 'Superseded', 'superseded by a newer template', 'me')`,
      [operation.id, tenant, id],
    );
    const { state, explain } = plan();
    await store.writeStatus(lease, {
      state,
      explain,
      conditions: [],
      stuck: [],
      verdict: NOT_PROBED,
      runningVersions: NONE_RUNNING,
      changeReport: reportOf({ state: 'Ready', conditions: [] }, new Date()),
      observedGeneration: 1,
      settledChanges: 0,
      events: [],
      machines: { put: [], remove: [] },
      operations: [{ ...operation, state: 'Running', message: 'the control plane is ready' }],
    });
    const rows = await world.sql('SELECT state, message FROM operations WHERE id = $1', [operation.id]);
    expect(rows).toEqual([{ state: 'Superseded', message: 'superseded by a newer template' }]);
  });

  test('an effect and its event share one transaction', async () => {
    const { id, lease, store } = await storeHolding();
    const told = { type: 'Normal', reason: 'Bootstrapped', message: 'etcd is there' } as const;
    await store.withEvent(told).recordBootstrapped(lease, id, new Date());
    const rows = await world.sql<{ together: boolean }>(
      `SELECT e.xmin = c.xmin AND o.xmin = c.xmin AS together
       FROM clusters c JOIN events e ON e.cluster_id = c.id JOIN outbox o ON o.object_id = e.id WHERE c.id = $1`,
      [id],
    );
    expect(rows).toEqual([{ together: true }]);
  });

  test('a stale write is observed again at once and does not count as a failure', async () => {
    const { key } = await world.cluster(tenant);
    const reconciler = new FakeReconciler();
    reconciler.plans = [plan({ steps: [step('Write')] })];
    reconciler.onExecute = () => Promise.reject(new DomainError('stale', 'STALE', 'row changed'));
    expect(await world.loop({ reconciler }).run(key)).toBe('settled');
    expect(reconciler.observed).toHaveLength(2);
  });

  test('a step that is stale twice for one reason fails, and is not tried a third time', async () => {
    const { key } = await world.cluster(tenant);
    const reconciler = new FakeReconciler();
    reconciler.plans = Array.from({ length: 8 }, () => plan({ steps: [step('Write')] }));
    reconciler.onExecute = () => Promise.reject(new DomainError('stale', 'STALE', 'row changed'));
    expect(await world.loop({ reconciler }).run(key)).toBe('failed');
    expect(reconciler.observed).toHaveLength(2);
  });

  test('a worker that lags counts no failure, and dates the first reconcile that observed nothing', async () => {
    const { key } = await world.cluster(tenant);
    const reconciler = new FakeReconciler();
    const reconcile = async () => {
      await world.sql('UPDATE reconcile_keys SET due_at = now() WHERE key = $1', [key]);
      const result = await world.loop({ reconciler }).run(key);
      const [row] = await world.sql<{ failures: number; since: Date | null; pauses: boolean }>(
        `SELECT failures, unobserved_since AS since, due_at >= finished_at + interval '1 second' AS pauses
         FROM reconcile_keys WHERE key = $1`,
        [key],
      );
      return { result, ...row };
    };
    reconciler.onObserve = () => Promise.reject(new WorkerLags());
    const first = await reconcile();
    expect(first).toEqual({ result: 'lagging', failures: 0, since: expect.any(Date), pauses: true });
    expect(await reconcile()).toEqual(first);
    const observe = jest.spyOn(reconciler, 'observe');
    await reconcile();
    expect(observe).toHaveBeenCalledWith(expect.anything(), expect.anything(), {
      unobservedMs: expect.any(Number),
      queuedMs: expect.any(Number),
    });

    reconciler.onObserve = () => Promise.resolve();
    reconciler.plans = [plan({ steps: [step('Probe')] })];
    reconciler.onExecute = () => Promise.reject(new WorkerLags());
    expect(await reconcile()).toEqual({ ...first, since: null });
  });

  test('a step past its deadline fails, and its late writes are fenced out', async () => {
    const { id, key } = await world.cluster(tenant);
    const reconciler = new FakeReconciler();
    const { passed, open } = gate();
    let late: Promise<unknown> | undefined;
    reconciler.plans = [plan({ steps: [step('Hang', { deadlineMs: 50 })] })];
    reconciler.onExecute = async (_step, lease) => {
      await passed;
      late = world.writes.run(lease, () => Promise.resolve());
      await late.catch(() => undefined);
    };
    expect(await world.loop({ reconciler }).run(key)).toBe('failed');
    expect(await journalOf(id)).toEqual([
      { type: 'Hang', outcome: 'failed', error: expect.stringContaining('STEP_TIMED_OUT') },
    ]);
    open();
    await expect(eventually('the late write', () => late).then((write) => write)).rejects.toThrow(FencedOut);
  });

  test('a plan that repeats the same step is requeued with a delay at the round limit', async () => {
    const { id, key } = await world.cluster(tenant);
    const reconciler = new FakeReconciler();
    reconciler.plan = () => plan({ steps: [step('Again')] });
    expect(await world.loop({ reconciler }, { maxRounds: 3, journalKeep: 2 }).run(key)).toBe('requeued');
    expect(reconciler.executed).toHaveLength(3);
    expect(await journalOf(id)).toHaveLength(2);
    expect((await world.keyRow(key))?.delay_ms).toBeGreaterThan(500);
  });

  test('a plan that makes progress is requeued at once at the round limit', async () => {
    const { key } = await world.cluster(tenant);
    const reconciler = new FakeReconciler();
    reconciler.plan = () => plan({ steps: [step(`Step${reconciler.executed.length}`)] });
    expect(await world.loop({ reconciler }, { maxRounds: 3 }).run(key)).toBe('requeued');
    expect((await world.keyRow(key))?.delay_ms).toBeLessThan(100);
  });

  test('forgetting a machine request deletes its provider patches', async () => {
    const { id, lease, store } = await storeHolding();
    const machineId = newId();
    await world.sql(
      `INSERT INTO machine_requests (id, tenant_id, cluster_id, request_set_id, provider_id, name, spec, phase)
       VALUES ($1, $2, $1, $1, $1, 'm', '{}', 'Deprovisioned')`,
      [id, tenant],
    );
    await world.sql(
      `INSERT INTO machines (id, tenant_id, provider_id, provider_machine_ref, request_id, cluster_id, talos_endpoint, kubernetes_endpoint)
       VALUES ($3, $2, $1, 'm', $1, $1, '', '')`,
      [id, tenant, machineId],
    );
    await world.sql(
      `INSERT INTO config_patches (id, tenant_id, cluster_id, machine_id, name, weight, origin, content)
       VALUES ($1, $2, $1, $3, 'disk', 1, 'provider', '')`,
      [id, tenant, machineId],
    );
    await store.forgetRequest(lease, id, false);
    expect(await world.sql('SELECT name FROM config_patches WHERE cluster_id = $1', [id])).toEqual([]);
  });

  test('a forced removal deletes a request whose machine was never handed to its provider', async () => {
    const { id, lease, store } = await storeHolding();
    await world.sql(
      `INSERT INTO machine_requests (id, tenant_id, cluster_id, request_set_id, provider_id, name, spec, phase, fencing_token, deprovision_requested_at)
       VALUES ($1, $2, $1, $1, $1, 'm', '{}', 'Provisioned', 1, now())`,
      [id, tenant],
    );
    await store.forgetRequest(lease, id, true);
    expect(await world.sql('SELECT 1 FROM machine_requests WHERE id = $1', [id])).toEqual([]);
  });

  test('the key of a deleted object is removed', async () => {
    const { id, key } = await world.cluster(tenant);
    const reconciler = new FakeReconciler();
    reconciler.gone.add(id);
    expect(await world.loop({ reconciler }).run(key)).toBe('gone');
    expect(await world.keyRow(key)).toBeUndefined();
    expect(await world.loop({ reconciler }).run(key)).toBe('missing');
  });

  test('a watched key can be postponed only with its latest lease, and not once it is due', async () => {
    const { key } = await world.cluster(tenant);
    const kept: Lease[] = [];
    const watched = { isHealthy: () => Promise.resolve(true), end: () => undefined };
    const reconciler = Object.assign(new FakeReconciler(), { watch: () => Promise.resolve(watched) });
    reconciler.plans = [plan({ watchedForMs: 3_600_000 }), plan({ watchedForMs: 3_600_000 })];
    const loop = world.loop({ reconciler, idle: { keep: (lease) => void kept.push(lease) } });
    expect(await loop.run(key)).toBe('settled');
    expect((await world.keyRow(key))?.due_in_ms).toBeLessThanOrEqual(WATCHED_MS);
    expect(await world.leases.postpone(kept, 3 * WATCHED_MS)).toEqual([key]);
    expect((await world.keyRow(key))?.due_in_ms).toBeGreaterThan(WATCHED_MS);

    await world.sql('UPDATE reconcile_keys SET due_at = now() WHERE key = $1', [key]); // a hint
    expect(await world.leases.postpone(kept, WATCHED_MS)).toEqual([]);
    expect(await loop.run(key)).toBe('settled');
    const [before, now] = kept;
    expect(await world.leases.postpone(before ? [before] : [], WATCHED_MS)).toEqual([]);
    expect(await world.leases.postpone(now ? [now] : [], WATCHED_MS)).toEqual([key]);
  });

  test.each([
    ['passed', WATCHED_MS, expect.any(Date)],
    ['failed', 0, null],
  ])(
    'the statement that postpones a key notes the time only of a probe that passed: one that %s',
    async (_, dueInMs, at) => {
      const { key } = await world.cluster(tenant);
      const kept: Lease[] = [];
      const watch = { isHealthy: () => Promise.resolve(true) };
      const reconciler = Object.assign(new FakeReconciler(), { watch: () => Promise.resolve(watch) });
      reconciler.plans = [plan({ watchedForMs: 3_600_000 })];
      await world.loop({ reconciler, idle: { keep: (lease) => void kept.push(lease) } }).run(key);
      await world.leases.postpone(kept, dueInMs);
      expect(await world.sql('SELECT probed_at FROM reconcile_keys WHERE key = $1', [key])).toEqual([
        { probed_at: at },
      ]);
    },
  );

  test('an idle reconcile makes two lease calls', async () => {
    const { key } = await world.cluster(tenant);
    let statements = 0;
    const counted = new Proxy(world.leases, {
      get(target, name) {
        const member = Reflect.get(target, name) as unknown;
        return typeof member === 'function'
          ? (...args: unknown[]) => ((statements += 1), Reflect.apply(member, target, args))
          : member;
      },
    });
    await world.loop({ reconciler: new FakeReconciler(), leases: counted }).run(key);
    expect(statements).toBe(2);
  });
});
