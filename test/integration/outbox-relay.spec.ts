import { Client } from 'pg';
import {
  OutboxRelay,
  RELAY_TIMES,
  type RelayTimes,
} from '../../src/infrastructure/prisma/events/outbox-relay';
import { pruneOutbox } from '../../src/infrastructure/prisma/events/outbox-relay-statements';
import { ReconcileLeader } from '../../src/infrastructure/prisma/reconcile/reconcile-leader';
import { dueKeys } from '../../src/infrastructure/prisma/reconcile/reconcile-sweep';
import {
  createReconcileFixture,
  eventually,
  silent,
  type ReconcileFixture,
} from '../support/reconcile-fixture';

interface OutboxRow {
  id: string;
  seq: string | null;
}

describe('outbox relay', () => {
  let world: ReconcileFixture;
  let tenant: string;
  beforeEach(async () => {
    world = await createReconcileFixture();
    tenant = await world.tenant();
  });
  afterEach(() => world.close());

  const rows = () => world.sql<OutboxRow>('SELECT id, seq FROM outbox ORDER BY id');
  const published = (count: number) =>
    eventually(
      `${count} published rows`,
      async () => (await rows()).filter((row) => row.seq !== null).length === count,
    );

  async function session(): Promise<Client> {
    const client = new Client(world.database.adminUrl);
    client.on('error', () => undefined);
    await client.connect();
    world.onClose(() => client.end());
    return client;
  }

  /** Starts a replica that competes for leadership, and records the reconciles that it queues. */
  async function replica(times: Partial<RelayTimes> = {}, hint?: (keys: readonly string[]) => Promise<void>) {
    const hints: { key: string }[] = [];
    const queue = {
      enqueue:
        hint ??
        (async (keys: readonly string[]) => {
          hints.push(...keys.map((key) => ({ key })));
        }),
    };
    const relay = new OutboxRelay(
      { queue, metrics: world.metrics, log: silent },
      { ...RELAY_TIMES, ...times },
    );
    const leader = new ReconcileLeader({ url: world.database.systemUrl, log: silent, retryMs: 50 }, relay);
    world.onClose(() => leader.stop());
    await leader.start();
    return { leader, hints };
  }

  test('a committed change gets a sequence number, makes its key due, enqueues it and notifies', async () => {
    const { key } = await world.cluster(tenant);
    await world.sql(`UPDATE reconcile_keys SET due_at = now() + interval '1 hour'`);
    const watch = await session();
    const notified: string[] = [];
    watch.on('notification', (message) => notified.push(message.payload ?? ''));
    await watch.query('LISTEN quorate_changes');
    const { hints } = await replica();
    await world.change(tenant, key);
    await eventually('the hint', () => hints.some((hint) => hint.key === key));
    expect((await world.keyRow(key))?.due_in_ms).toBeLessThanOrEqual(0);
    expect((await rows()).map(({ seq }) => seq)).not.toContain(null);
    await eventually('the notification', () => notified.length > 0);
    expect(notified).toEqual([tenant]);
  });

  test('each commit is enqueued without polling', async () => {
    const { key } = await world.cluster(tenant);
    // No poll comes before `eventually` gives up.
    const { hints } = await replica({ pollFirst: 60_000, pollLast: 60_000 });
    await world.change(tenant, key);
    await eventually('the first hint', () => hints.length > 0);
    for (let n = 0; n < 20; n += 1) {
      const before = hints.length;
      await world.change(tenant, key);
      await eventually('the hint', () => hints.length > before);
      expect(hints.at(-1)).toEqual({ key });
    }
  });

  test('a change that commits late gets a higher sequence number than those already published', async () => {
    await replica();
    const late = await session();
    await late.query('BEGIN');
    await world.change(tenant, null, late);
    await world.change(tenant, null);
    await published(1);
    const [, early] = await world.sql<OutboxRow>(
      'SELECT NULL AS id, NULL AS seq UNION ALL SELECT id::text, seq::text FROM outbox',
    );
    await late.query('COMMIT');
    await published(2);
    const [first, second] = await rows();
    expect(second).toEqual(early);
    expect(BigInt(first?.id ?? 0)).toBeLessThan(BigInt(second?.id ?? 0));
    expect(BigInt(first?.seq ?? 0)).toBeGreaterThan(BigInt(second?.seq ?? 0));
  });

  test('a batch is numbered in the order of its rows', async () => {
    for (let n = 0; n < 1_200; n += 100) {
      await world.sql(
        `INSERT INTO outbox (tenant_id, kind, object_id, change) SELECT $1, 'Cluster', $1, 'updated' FROM generate_series(1, 100)`,
        [tenant],
      );
    }
    await replica();
    await published(1_200);
    const seqs = (await rows()).map((row) => Number(row.seq));
    expect(seqs).toEqual([...seqs].sort((a, b) => a - b));
    expect(new Set(seqs).size).toBe(1_200);
  });

  test('a leader is elected again after its session dies, and sequence numbers stay ordered', async () => {
    const one = await replica();
    const two = await replica();
    expect([one.leader.leads, two.leader.leads]).toEqual([true, false]);
    await world.change(tenant, null);
    await published(1);
    await world.sql(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name LIKE 'quorate-passive%'
      AND datname = current_database() AND pid IN (SELECT pid FROM pg_locks WHERE locktype = 'advisory' AND granted)`);
    await eventually('one leader again', () => one.leader.leads !== two.leader.leads);
    for (let n = 0; n < 20; n += 1) {
      await world.change(tenant, null);
    }
    await published(21);
    const seqs = (await rows()).map((row) => Number(row.seq));
    expect(seqs).toEqual([...seqs].sort((a, b) => a - b));
  });

  test('a leader that hangs is replaced by another replica', async () => {
    const options = { url: world.database.systemUrl, log: silent, retryMs: 50, silentMs: 300 };
    const hanging = new ReconcileLeader(options, { lead: () => () => undefined });
    world.onClose(() => hanging.stop());
    await hanging.start();
    await eventually('the first leads', () => hanging.leads);
    const { leader } = await replica();
    await eventually('the other leads', () => leader.leads);
    await eventually('the first knows', () => !hanging.leads);
    await world.change(tenant, null);
    await published(1);
  });

  test('another replica takes over when the leader stops', async () => {
    const one = await replica();
    const two = await replica();
    await one.leader.stop();
    await eventually('the other leads', () => two.leader.leads);
    await world.change(tenant, null);
    await published(1);
  });

  test('a missing reconcile key is created under the tenant of the cluster, not of the change', async () => {
    const platform = await world.tenant();
    const { key } = await world.cluster(tenant);
    await world.sql('DELETE FROM reconcile_keys');
    await replica();
    await eventually('the missing key, at the start of the term', () => world.keyRow(key));
    await world.sql('DELETE FROM reconcile_keys');
    await world.change(platform, key);
    await eventually('the key of the change', () => world.keyRow(key));
    const [row] = await world.sql<{ tenant_id: string }>(
      'SELECT tenant_id FROM reconcile_keys WHERE key = $1',
      [key],
    );
    expect(row?.tenant_id).toBe(tenant);
  });

  test('changes with unknown or malformed keys are published but enqueue nothing', async () => {
    const { hints } = await replica();
    await world.change(tenant, 'cluster:00000000-0000-7000-8000-000000000000');
    await world.change(tenant, `cluster:'; drop table outbox; --`);
    await published(2);
    expect(hints).toEqual([]);
  });

  test('a change during a reconcile leaves the key due after the lease is released', async () => {
    const { key } = await world.cluster(tenant);
    await replica();
    const taken = await world.leases.acquire(key, 'me', 60_000);
    if (taken.is !== 'acquired') {
      throw new Error(taken.is);
    }
    await world.change(tenant, key);
    await published(1);
    expect(
      await world.leases.release(taken.lease, { dueInMs: 60_000, failures: 0, lastError: undefined }),
    ).toBeLessThanOrEqual(0);
  });

  test('a queue outage delays no watch, and leaves the key due for the sweep', async () => {
    const { key } = await world.cluster(tenant);
    await world.sql(`UPDATE reconcile_keys SET due_at = now() + interval '1 hour'`);
    await replica({}, () => Promise.reject(new Error('no queue')));
    await world.change(tenant, key);
    await published(1);
    expect(await dueKeys(await session())).toEqual([key]);
  });

  test('old rows are pruned, and the last pruned sequence number is recorded', async () => {
    await world.sql(
      `INSERT INTO outbox (tenant_id, kind, object_id, change) SELECT $1, 'Cluster', $1, 'updated' FROM generate_series(1, 10)`,
      [tenant],
    );
    await replica();
    await published(10);
    await world.sql(`UPDATE outbox SET published_at = now() - interval '2 hours' WHERE seq <= 7`);
    await pruneOutbox(await session());
    expect(await rows()).toHaveLength(3);
    const app = new Client(world.database.appUrl);
    await app.connect();
    const { rows: told } = await app.query<{ last_value: string }>(
      'SELECT last_value FROM outbox_pruned_seq',
    );
    await app.end();
    expect(told[0]?.last_value).toBe('7');
  });
});
