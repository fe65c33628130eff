/** A verdict is shown only while probes confirm it. */
import type { AddressInfo } from 'node:net';
import { Client } from 'pg';
import { publishBatch } from '../../src/infrastructure/prisma/events/outbox-relay-statements';
import { FleetRepository } from '../../src/modules/fleet/fleet.repository';
import { StaleVerdicts } from '../../src/modules/watch/stale-verdicts';
import { createTestApi, managedTemplate, type TestApi } from '../support/api';
import { EventStream } from '../support/event-stream';

const SERVING = { status: 'available', reason: 'Serving', message: 'It serves.', actor: 'nobody', next: '' };
let api: TestApi;
let admin: string;
let scoped: string;
let staff: string;

beforeAll(async () => {
  api = await createTestApi();
  admin = await api.token('acme', 'admin');
  staff = await api.token('platform', 'platform-admin');
  await api.send('POST', 'tenants/acme/templates:sync', {
    token: admin,
    body: { template: managedTemplate('shop') },
  });
  const body = { name: 'shop', role: 'viewer', clusters: ['shop'] };
  scoped = (await api.send('POST', 'tenants/acme/tokens', { token: admin, body })).body.token;
  await api.sql.query(`UPDATE clusters SET state = 'Ready', verdict = $1`, [SERVING]);
  await api.sql.query(`
    INSERT INTO reconcile_keys (key, tenant_id) SELECT 'cluster:' || id, tenant_id FROM clusters;
    INSERT INTO machines (id, tenant_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint, cluster_id)
    SELECT id, '${api.tenantIds.platform}', id, 'a:1', 'a:2', id FROM clusters`);
});
afterAll(() => api.close());

interface Times {
  readonly due: string;
  readonly reconciled: string;
  readonly failures?: number;
  readonly probed?: string;
  readonly unobserved?: string;
  readonly check?: string;
}

async function setTimes({
  due,
  reconciled,
  failures = 0,
  probed = reconciled,
  unobserved,
  check,
}: Times): Promise<void> {
  await api.sql.query(
    `UPDATE reconcile_keys SET due_at = now() + $1, started_at = now() + $2, finished_at = now() + $2, failures = $3,
       unobserved_since = now() + $4, check_at = now() + $5`,
    [due, reconciled, failures, unobserved, check],
  );
  await api.sql.query('UPDATE machines SET facts_at = now() + $1', [probed]);
}

const read = async (path: string, token = admin): ReturnType<TestApi['send']> =>
  api.send('GET', path, { token });
const status = async (): Promise<unknown> => (await read('tenants/acme/clusters/shop')).body.verdict.status;

test.each<[string, Times, string]>([
  ['is idle and watched', { due: '2 min', reconciled: '-25 min' }, 'available'],
  ['is queued and watched', { due: '-9 min', reconciled: '-9 min', check: '2 min' }, 'available'],
  [
    'is queued, and has lost its watcher',
    { due: '-9 min', reconciled: '-9 min', check: '-6 min' },
    'unknown',
  ],
  [
    'is queued and watched after a failure',
    { due: '-9 min', reconciled: '-9 min', check: '2 min', failures: 1 },
    'available',
  ],
  ['has just become due', { due: '-1 min', reconciled: '-25 min' }, 'available'],
  ['is probed, but a step fails', { due: '4 min', reconciled: '-1 min', failures: 9 }, 'available'],
  [
    'has a worker that has just begun to lag',
    { due: '9 s', reconciled: '-1 s', unobserved: '-1 min' },
    'available',
  ],
  [
    'has had such a worker for six minutes',
    { due: '9 s', reconciled: '-1 s', unobserved: '-6 min' },
    'unknown',
  ],
  ['has been due for six minutes', { due: '-6 min', reconciled: '-25 min' }, 'unknown'],
  ['was reconciled in the future', { due: '61 days', reconciled: '61 days' }, 'unknown'],
  ['is idle, and due two hours late', { due: '2 hours', reconciled: '-1 min' }, 'unknown'],
  [
    'fails before any probe',
    { due: '4 min', reconciled: '-1 min', failures: 9, probed: '-1 hour' },
    'unknown',
  ],
])('a serving cluster that %s (%j) is %s', async (_, times, expected) => {
  await setTimes(times);
  expect(await status()).toBe(expected);
});

test('a requested reconcile that no worker runs does not make the verdict fresh', async () => {
  await setTimes({ due: '-6 min', reconciled: '-25 min' });
  const relay = new Client(api.database.systemUrl);
  await relay.connect();
  expect((await publishBatch(relay).finally(() => relay.end())).keys).toHaveLength(1);
  expect(await status()).toBe('unknown');
});

test('a change to a queued and watched cluster is due now, and not since the cluster was queued', async () => {
  await setTimes({ due: '-9 min', reconciled: '-9 min', check: '2 min' });
  await api.sql.query(`
    UPDATE reconcile_keys SET urgency = 'bulk-with-checks';
    INSERT INTO outbox (tenant_id, kind, object_id, change, hint_key)
    SELECT tenant_id, 'Cluster', id, 'updated', 'cluster:' || id FROM clusters`);
  const relay = new Client(api.database.systemUrl);
  await relay.connect();
  await publishBatch(relay).finally(() => relay.end());
  expect(await status()).toBe('available');
  expect((await api.sql.query('SELECT urgency, check_at FROM reconcile_keys')).rows).toEqual([
    { urgency: 'urgent', check_at: null },
  ]);
});

test('a watch gets the cluster when its verdict goes stale, and when a probe confirms it again', async () => {
  await setTimes({ due: '2 min', reconciled: '-25 min' });
  await api.app.listen(0, '127.0.0.1');
  const { port } = api.app.getHttpServer().address() as AddressInfo;
  const stream = new EventStream(
    `http://127.0.0.1:${port}/api/v1/tenants/acme/watch?kinds=Cluster&begin=now`,
  );
  await stream.open(scoped);
  await stream.until(({ event }) => event === 'BOOKMARK');
  for (const [due, reason] of [
    ['-6 min', 'Stale'],
    ['2 min', 'Serving'],
  ] as const) {
    await setTimes({ due, reconciled: '-25 min' });
    // Skip the wait for the next poll: forget the last read, and wake the watch without a change.
    api.app.get(StaleVerdicts)['reads'].clear();
    await api.sql.query(`SELECT pg_notify('quorate_changes', '')`);
    const frames = await stream.until(({ data }) => JSON.stringify(data).includes(`"reason":"${reason}"`));
    expect(frames.at(-1)).toMatchObject({ event: 'MODIFIED', data: { object: { name: 'shop' } } });
  }
  stream.close();
});

test('every view of a cluster shows its stale verdict as unknown', async () => {
  await setTimes({ due: '-6 min', reconciled: '-25 min' });
  const cluster = 'tenants/acme/clusters/shop';
  const post = (path: string, body: object): ReturnType<TestApi['send']> =>
    api.send('POST', path, { token: admin, body });
  const views = {
    scoped: await read(cluster, scoped),
    list: await read('tenants/acme/clusters?verdict=unknown'),
    explain: await read(`${cluster}/explain`),
    metrics: await read(`${cluster}/metrics`),
    controlPlane: await read(`${cluster}/control-plane`, staff),
    fleet: await read('fleet/clusters?verdict=unknown&needsAttention=true', staff),
    template: await post('tenants/acme/templates:status', { template: managedTemplate('shop') }),
    pause: await post(`${cluster}:pause`, { reason: 'to look' }),
    protect: await post(`${cluster}:protect`, {}),
  };
  const fresh = Object.entries(views).filter(
    ([, { text }]) => !text.includes('"status":"unknown","reason":"Stale"'),
  );
  expect(fresh.map(([name]) => name)).toEqual([]);
  expect((await read('tenants/acme/clusters?verdict=available')).body.items).toEqual([]);
  expect((await read('tenants/acme/clusters:summary')).body.verdicts).toEqual([
    { value: 'unknown', count: 1 },
  ]);
  const { groups } = await api.app.get(FleetRepository).count();
  expect(groups).toMatchObject([{ verdict: 'unknown', planned: false, count: 1 }]);
});

test.each([
  ['urgent', '1 min', '-1 s', [], false],
  ['urgent', '-20 s', '-30 s', ['due'], true],
  ['bulk', '-2 min', '-3 min', ['queued'], true],
  ['bulk-with-checks', '-20 s', '-21 s', ['queued'], true],
  ['bulk-with-checks', '-2 min', '-2 min', ['due', 'queued'], true],
])(
  '%s work that is due in %s and last ran at %s has the signals %j, and is queued: %s',
  async (urgency, due, reconciled, signals, queued) => {
    await setTimes({ due, reconciled });
    await api.sql.query('DELETE FROM outbox');
    await api.sql.query('UPDATE reconcile_keys SET urgency = $1', [urgency]);
    const [cluster] = (await read('fleet/clusters', staff)).body.items;
    expect(cluster.signals.toSorted()).toEqual(signals);
    expect(await status()).toBe('available');
    for (const token of [admin, scoped]) {
      const [listed] = (await read('tenants/acme/operations', token)).body.items;
      const found = (await read(`tenants/acme/operations/${listed.id}`, token)).body;
      expect([listed.queued, found.queued, found.message.startsWith('queued')]).toEqual([
        queued,
        queued,
        queued,
      ]);
    }
  },
);

test.each([
  ['urgent', true],
  ['bulk', false],
])(
  '%s work that missed a probe six minutes ago, and has waited since, is lagging: %s',
  async (urgency, lags) => {
    await setTimes({ due: '-6 min', reconciled: '-6 min', unobserved: '-6 min' });
    await api.sql.query('UPDATE reconcile_keys SET urgency = $1', [urgency]);
    const [cluster] = (await read('fleet/clusters', staff)).body.items;
    expect(cluster.signals.includes('lagging')).toBe(lags);
  },
);

test.each([
  ['whose worker keeps lagging', `unobserved_since = now() - interval '6 min'`, ['queued']],
  [
    'that a worker has taken after a wait',
    `queued_since = now() - interval '6 min', owner = 'w', lease_expires_at = now() + interval '1 hour'`,
    ['in-pass'],
  ],
])('bulk work %s (%s) has the signals %j', async (_, columns, signals) => {
  await setTimes({ due: '9 s', reconciled: '-1 s' });
  await api.sql.query(`UPDATE reconcile_keys SET urgency = 'bulk', ${columns}`);
  expect((await read('fleet/clusters', staff)).body.items[0].signals).toEqual(signals);
});
