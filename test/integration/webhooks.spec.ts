/** Webhooks from the API through the outbox and a worker to receivers on loopback. */
import type { TestingModule } from '@nestjs/testing';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { Webhook } from 'standardwebhooks';
import type { Notification } from '../../src/domain/notifications/notification';
import { deleteClusterRows, recordEvent } from '../../src/database/statements/write-cluster-state';
import { pruneOutbox } from '../../src/infrastructure/prisma/events/outbox-relay-statements';
import { NotificationRepository } from '../../src/modules/notifications/notification.repository';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { queueNotifications } from '../../src/modules/notifications/queue-notifications';
import { ClusterReconciler } from '../../src/reconcile/cluster/cluster-reconciler';
import { WebhookReceiver, type ReceivedRequest } from '../fakes/webhook-receiver';
import {
  createTestApi,
  managedTemplate,
  TENANTS,
  type Answered,
  type TestApi,
  type TestTenant,
} from '../support/api';
import { followRecipe } from '../support/follow-recipe';
import { freePort } from '../support/free-port';
import { recipe } from '../support/leak-recipes';
import { queueBackend } from '../support/queue-backend';
import { eventually, FakeReconciler } from '../support/reconcile-fixture';
import { startWorker, stopWorker } from '../support/worker';

type Account = TestTenant | 'platform';
const NETWORKS = { TENANT_BUCKET_NETWORKS: '127.0.0.1/32' };

let api: TestApi;
let env: Record<string, string>;
const tokens = {} as Record<Account, string>;
const clusterIds = {} as Record<TestTenant, string>;
const receivers: WebhookReceiver[] = [];

const call = (
  as: Account,
  method: 'GET' | 'POST' | 'PUT' | 'DELETE',
  path: string,
  body?: object,
): Promise<Answered> => api.send(method, `tenants/${as}/${path}`, { token: tokens[as], body });

beforeAll(async () => {
  api = await createTestApi(NETWORKS);
  env = {
    DATABASE_URL: api.database.appUrl,
    DATABASE_SYSTEM_URL: api.database.systemUrl,
    SECRETS_KEY: Buffer.alloc(32, 7).toString('base64'),
    LOG_LEVEL: 'silent',
    ...NETWORKS,
    ...queueBackend(),
  };
  tokens.platform = await api.token('platform', 'platform-admin');
  for (const tenant of TENANTS) {
    tokens[tenant] = await api.token(tenant, 'admin');
    await call(tenant, 'POST', 'templates:sync', { template: managedTemplate('shop') });
    clusterIds[tenant] = (await call(tenant, 'GET', 'clusters/shop')).body.id;
  }
});
afterEach(async () => {
  await api.sql.query('DELETE FROM webhooks; DELETE FROM webhook_deliveries');
  await Promise.all(receivers.splice(0).map((receiver) => receiver.stop()));
});
afterAll(() => api.close());

/** Creates a webhook with a receiver of its own. */
async function register(as: Account, name = 'pager', more: object = {}) {
  const receiver = await WebhookReceiver.start();
  receivers.push(receiver);
  const { body } = await call(as, 'POST', 'webhooks', { name, url: `${receiver.url}hook-token`, ...more });
  const got = (count: number) =>
    eventually(`${count} requests`, () => receiver.requests.length >= count && receiver.requests);
  const verified = async (count: number): Promise<Notification[]> =>
    (await got(count)).map(
      (one) => new Webhook(body.signingSecret).verify(one.body, one.headers) as Notification,
    );
  return { receiver, created: body, got, verified };
}

const raise = (tenant: TestTenant, reason: string, message = 'why'): Promise<void> =>
  recordEvent(
    api.app.get(SystemPrisma),
    { tenantId: api.tenantIds[tenant], id: clusterIds[tenant] },
    { type: 'Warning', reason, message },
  );

const logOf = async (as: Account, name = 'pager') =>
  (await call(as, 'GET', `webhooks/${name}/deliveries`)).body.items;
const newestOnce = (as: Account, isReady: (delivery: Answered['body']) => boolean) =>
  eventually('the delivery log', async () => (await logOf(as)).slice(0, 1).find(isReady));

const aWorker = (): Promise<TestingModule> =>
  startWorker(env, {
    intervals: { notifications: 50 },
    override: (builder) => builder.overrideProvider(ClusterReconciler).useValue(new FakeReconciler()),
  });

describe('the routes', () => {
  test('a signing secret, a header value and a Slack URL are in no later response and no table', async () => {
    const { created } = await register('acme', 'pager', {
      url: 'https://ops.test/',
      authHeader: 'X-Key: hook-token',
    });
    await register('acme', 'chat', { format: 'slack' });
    const changed = await call('acme', 'PUT', 'webhooks/chat', { url: 'https://chat.test/hook-token-2' });
    expect(changed.body).toMatchObject({ url: null, host: 'chat.test' });
    const { rows } = await api.sql.query(
      `SELECT w::text FROM webhooks w UNION ALL SELECT a::text FROM audit_events a
       UNION ALL SELECT encode(envelope, 'escape') FROM secrets`,
    );
    const everything = JSON.stringify([rows, changed.text, (await call('acme', 'GET', 'webhooks')).text]);
    expect(everything).toContain('chat.test');
    expect(everything).not.toContain('hook-token');
    expect(everything).not.toContain(created.signingSecret.slice('whsec_'.length));
  });

  test('an update keeps the fields that it omits', async () => {
    const { signingSecret: _, ...before } = (await register('acme', 'pager', { events: ['cluster.down'] }))
      .created;
    await call('acme', 'PUT', 'webhooks/pager', { enabled: false });
    expect((await call('acme', 'GET', 'webhooks/pager')).body).toEqual({ ...before, enabled: false });
  });

  test.each([
    [{ url: 'http://127.0.0.2/' }, 'WEBHOOK_URL_REFUSED'],
    [{ url: 'ftp://ops.test/' }, 'REQUEST_INVALID'],
    [{ url: 'https://ann:pw@ops.test/' }, 'REQUEST_INVALID'],
    [{ url: 'ops.test' }, 'REQUEST_INVALID'],
    [{ authHeader: 'Bearer abc' }, 'REQUEST_INVALID'],
    [{ authHeader: 'X-Key: ' }, 'REQUEST_INVALID'],
    [{ authHeader: 'X-Key: a\r\nHost: b' }, 'REQUEST_INVALID'],
    [{ authHeader: 'Content-Length: 0' }, 'REQUEST_INVALID'],
    [{ authHeader: 'Webhook-Signature: v1,a' }, 'REQUEST_INVALID'],
    [{ events: ['fleet_upgrade.halted'] }, 'REQUEST_INVALID'],
    [{ events: ['cluster.created'] }, 'REQUEST_INVALID'],
  ])('a tenant that sends %j gets %s, on create and on update', async (bad, code) => {
    await register('acme');
    const created = await call('acme', 'POST', 'webhooks', { name: 'new', url: 'https://ops.test/', ...bad });
    const updated = await call('acme', 'PUT', 'webhooks/pager', bad);
    expect([created.body.code, updated.body.code]).toEqual([code, code]);
  });

  test.each(['standard', 'slack'])(
    'a %s webhook takes its header to another path, but not to another server',
    async (format) => {
      await register('acme', 'pager', { format, url: 'https://ops.test/a', authHeader: 'X-Key: k' });
      const change = async (body: object) => (await call('acme', 'PUT', 'webhooks/pager', body)).body;
      expect(await change({ url: 'https://ops.test/b' })).toMatchObject({ authHeaderName: 'X-Key' });
      for (const url of ['https://other.test/a', 'http://ops.test/a']) {
        expect((await change({ url })).errors).toMatchObject([{ path: '/authHeader' }]);
      }
      expect(await change({ url: 'https://other.test/a', authHeader: null })).toMatchObject({
        authHeaderName: null,
      });
    },
  );

  test('of twelve concurrent webhooks ten are created, and a name is used once', async () => {
    const create = async (name: string): Promise<string> =>
      (await call('acme', 'POST', 'webhooks', { name, url: 'https://ops.test/' })).body.code ?? 'created';
    expect([await create('first'), await create('first')]).toEqual(['created', 'WEBHOOK_NAME_TAKEN']);
    await call('acme', 'DELETE', 'webhooks/first');
    const results = await Promise.all(Array.from({ length: 12 }, (_, n) => create(`w${n}`)));
    expect(results.filter((code) => code !== 'created')).toEqual(['TOO_MANY_WEBHOOKS', 'TOO_MANY_WEBHOOKS']);
  });

  test('a second test returns the one that is still pending', async () => {
    await register('acme');
    const queue = async (): Promise<string> =>
      (await call('acme', 'POST', 'webhooks/pager:test', {})).body.id;
    const ids = await Promise.all([queue(), queue()]);
    expect(await logOf('acme')).toMatchObject([{ id: ids[0] }]);
    expect(ids[1]).toBe(ids[0]);
  });
});

describe('storage', () => {
  const repository = (): NotificationRepository => new NotificationRepository(api.app.get(SystemPrisma));

  test('an old event stays in the outbox until it is queued, which three workers do once', async () => {
    await register('acme');
    await raise('acme', 'ClusterUnavailable');
    await api.publish();
    await api.sql.query(`UPDATE outbox SET published_at = now() - interval '2 hours'`);
    await pruneOutbox(api.sql);
    await Promise.all([1, 2, 3].map(() => queueNotifications(repository())));
    expect(await logOf('acme')).toHaveLength(1);
    await pruneOutbox(api.sql);
    expect((await api.sql.query('SELECT FROM outbox')).rowCount).toBe(0);
  });

  test("a cluster's events reach nobody once it has moved to another tenant or is being deleted", async () => {
    await Promise.all([register('acme'), register('globex')]);
    await Promise.all([raise('acme', 'ClusterUnavailable'), raise('globex', 'ClusterUnavailable')]);
    const set = (change: string, tenant: TestTenant) =>
      api.sql.query(`UPDATE clusters SET ${change} WHERE id = $1`, [clusterIds[tenant]]);
    await set(`name = 'moved', tenant_id = '${api.tenantIds.globex}'`, 'acme');
    await set('delete_requested_at = now()', 'globex');
    await api.publish();
    await queueNotifications(repository());
    await set(`name = 'shop', tenant_id = '${api.tenantIds.acme}'`, 'acme');
    await set('delete_requested_at = NULL', 'globex');
    expect([await logOf('acme'), await logOf('globex')]).toEqual([[], []]);
  });

  test('a cluster that is gone before a worker looks sends its creation and deletion, only to a webhook that lists them', async () => {
    await register('platform', 'portal', { events: ['cluster.created', 'cluster.deleted'] });
    await Promise.all([register('platform'), register('acme')]);
    await call('acme', 'POST', 'templates:sync', { template: managedTemplate('brief') });
    await call('acme', 'POST', 'templates:sync', {
      template: managedTemplate('brief').replace('size: xs', 'size: s'),
    });
    const { id } = (await call('acme', 'GET', 'clusters/brief')).body;
    await call('acme', 'DELETE', 'clusters/brief');
    const cluster = { id, tenantId: api.tenantIds.acme } as Parameters<typeof deleteClusterRows>[1];
    await api.app.get(SystemPrisma).$transaction((tx) => deleteClusterRows(tx, cluster, `cluster:${id}`));
    await api.publish();
    await queueNotifications(repository());
    const sent: { notification: Notification }[] = await logOf('platform', 'portal');
    const data = { tenant: 'acme', cluster: 'brief', clusterId: id, detail: null };
    expect(
      sent.map(({ notification }) => notification).sort((a, b) => a.type.localeCompare(b.type)),
    ).toMatchObject([
      { type: 'cluster.created', data },
      { type: 'cluster.deleted', data },
    ]);
    expect([await logOf('platform'), await logOf('acme')]).toEqual([[], []]);
  });

  test('cluster.ready goes with the ID of the cluster to the webhooks of its tenant and the platform that list it', async () => {
    const events = ['cluster.ready'];
    await Promise.all(
      (['platform', 'acme', 'globex'] as const).map((as) => register(as, 'ready', { events })),
    );
    await register('acme');
    const cluster = { id: clusterIds.acme, tenantId: api.tenantIds.acme };
    await recordEvent(api.app.get(SystemPrisma), cluster, {
      type: 'Normal',
      reason: 'FirstReady',
      message: 'ready',
    });
    await api.publish();
    await queueNotifications(repository());
    const data = { tenant: 'acme', cluster: 'shop', clusterId: cluster.id };
    const sent = [{ notification: { type: 'cluster.ready', data } }];
    expect([await logOf('platform', 'ready'), await logOf('acme', 'ready')]).toMatchObject([sent, sent]);
    expect([await logOf('globex', 'ready'), await logOf('acme')]).toEqual([[], []]);
  });

  const fill = (name: string, state: string, count: number) =>
    api.sql.query(
      `INSERT INTO webhook_deliveries (id, tenant_id, webhook_id, notification, state)
       SELECT gen_random_uuid(), tenant_id, id, '{"type": "cluster.down"}', $2 FROM webhooks, generate_series(1, $3) WHERE name = $1`,
      [name, state, count],
    );

  test('with two free slots, a tenant with three due webhooks leaves one to a later tenant', async () => {
    for (const name of ['a1', 'a2', 'a3']) {
      await register('acme', name);
      await fill(name, 'Pending', 2);
    }
    const { created } = await register('globex');
    await fill('pager', 'Pending', 1);
    expect((await repository().claim(2, 60_000)).map(({ webhookId }) => webhookId)).toContain(created.id);
    expect(await repository().claim(10, 60_000)).toHaveLength(2);
  });

  test('the result of an attempt that was taken over is ignored', async () => {
    await register('acme');
    await fill('pager', 'Pending', 1);
    const [stale] = await repository().claim(1, 0);
    await repository().claim(1, 60_000);
    await repository().record(stale!, { responseStatus: 500, error: 'late' }, undefined);
    expect(await logOf('acme')).toMatchObject([{ state: 'Pending', attempts: 2, error: null }]);
  });

  test('cleanup keeps 1000 pending and 200 finished deliveries, and nothing of a deleted webhook', async () => {
    await Promise.all([register('acme'), register('acme', 'gone')]);
    await fill('pager', 'Pending', 1005);
    await fill('pager', 'Delivered', 250);
    await fill('gone', 'Pending', 1);
    await call('acme', 'DELETE', 'webhooks/gone');
    await api.sql.query(`UPDATE secrets SET created_at = now() - interval '1 hour'`);
    expect(await repository().prune()).toBe(5);
    const { rows } = await api.sql.query(
      `SELECT count(*) FILTER (WHERE state = 'Pending')::int AS pending, count(*)::int AS total,
              ARRAY(SELECT name FROM secrets WHERE name LIKE 'webhook:%') = ARRAY(SELECT 'webhook:' || secret_id FROM webhooks) AS "onlyUsedSecrets"
       FROM webhook_deliveries`,
    );
    expect(rows).toEqual([{ pending: 1000, total: 1200, onlyUsedSecrets: true }]);
  });
});

describe('delivery', () => {
  let worker: TestingModule;
  beforeAll(async () => (worker = await aWorker()));
  afterAll(() => stopWorker(worker));

  test('standardwebhooks verifies each event, and a tenant gets only its own', async () => {
    const [acme, globex, platform] = await Promise.all([
      register('acme'),
      register('globex'),
      register('platform'),
    ]);
    await raise('acme', 'UpgradePlanned', 'Kubernetes 1.34.2 on Zürich time');
    await raise('acme', 'ConfigApplied');
    await raise('acme', 'KubernetesUpToDate');
    await raise('globex', 'BackupMissed');
    expect(await acme.verified(2)).toMatchObject([
      {
        type: 'upgrade.planned',
        data: { tenant: 'acme', cluster: 'shop', detail: 'Kubernetes 1.34.2 on Zürich time' },
      },
      { type: 'upgrade.finished' },
    ]);
    expect(await globex.verified(1)).toMatchObject([{ type: 'backup.overdue', data: { tenant: 'globex' } }]);
    expect((await platform.verified(3)).map(({ data }) => [data.tenant, data.detail])).toEqual([
      ['acme', null],
      ['acme', null],
      ['globex', null],
    ]);
    expect(await logOf('acme')).toHaveLength(2);
    const [{ body, headers }] = acme.receiver.requests as [(typeof acme.receiver.requests)[0]];
    expect(() => new Webhook(globex.created.signingSecret).verify(body, headers)).toThrow(
      'No matching signature',
    );
  });

  test('a webhook that is created again has another secret, with which its receiver refuses the old one', async () => {
    const leaked = await register('acme');
    await call('acme', 'POST', 'webhooks/pager:test', {});
    expect(await leaked.verified(1)).toHaveLength(1);
    await followRecipe(api, recipe('Webhook signing secret', { NAME: 'pager' }));
    const { created, verified } = await register('acme');
    await call('acme', 'POST', 'webhooks/pager:test', {});
    expect(await verified(1)).toHaveLength(1);
    const [{ body, headers }] = leaked.receiver.requests as [ReceivedRequest];
    expect(() => new Webhook(created.signingSecret).verify(body, headers)).toThrow('No matching signature');
  });

  test('a header is sent beside the signature, survives the cleanup, and stops when it is removed', async () => {
    const { got, verified } = await register('acme', 'pager', { authHeader: 'Authorization: GenieKey a:b' });
    await api.sql.query(`UPDATE secrets SET created_at = now() - interval '1 hour'`);
    await new NotificationRepository(api.app.get(SystemPrisma)).prune();
    await call('acme', 'POST', 'webhooks/pager:test', {});
    await newestOnce('acme', ({ state }) => state === 'Delivered');
    await call('acme', 'PUT', 'webhooks/pager', { authHeader: null });
    await call('acme', 'POST', 'webhooks/pager:test', {});
    expect(await verified(2)).toHaveLength(2);
    expect((await got(2)).map(({ headers }) => headers['authorization'])).toEqual([
      'GenieKey a:b',
      undefined,
    ]);
  });

  test("a support session's reason reaches Slack as plain text", async () => {
    const { got } = await register('acme', 'chat', { format: 'slack' });
    const reason = '<!channel> *urgent* <https://evil.test|click> & @here';
    await api.send('POST', 'tenants/acme/support-sessions', {
      token: tokens.platform,
      body: { reason, clusters: ['shop'] },
    });
    const [request] = await got(1);
    const escaped = 'on shop: &lt;!channel&gt; *urgent* &lt;https://evil.test|click&gt; &amp; @here';
    expect(request?.path).toBe('/hook-token');
    expect(JSON.parse(request?.body ?? '')).toMatchObject({
      text: 'Tenant acme has a new support session',
      blocks: [{}, { text: { type: 'plain_text', text: expect.stringContaining(escaped) } }],
    });
  });

  test('operators are notified once when a fleet upgrade halts, and once when it finishes', async () => {
    const [platform] = await Promise.all([register('platform'), register('acme')]);
    await api.sql.query(
      `INSERT INTO fleet_upgrades (id, tenant_id, talos_version, soak_seconds, at_once, stop_after, reason, by, started_at)
       VALUES (gen_random_uuid(), $1, '1.13.9', 0, 1, 1, '', '', now())`,
      [api.tenantIds.platform],
    );
    for (const state of ['Halted', 'Halted', 'Running', 'Succeeded']) {
      await api.app
        .get(SystemPrisma)
        .fleetUpgrade.updateMany({ data: { state, message: '1 of 2 clusters upgraded' } });
    }
    expect(await platform.verified(2)).toMatchObject([
      { type: 'fleet_upgrade.halted', data: { detail: expect.stringContaining('to Talos 1.13.9: 1 of 2') } },
      { type: 'fleet_upgrade.finished' },
    ]);
    expect(await logOf('acme')).toEqual([]);
  });

  test('a failing delivery backs off under one ID, and fails after nine attempts', async () => {
    const { receiver } = await register('acme');
    receiver.respond = (response) => response.writeHead(503).end();
    await raise('acme', 'ClusterUnavailable');
    const waits: number[] = [];
    for (let attempts = 1; attempts < 9; attempts += 1) {
      const failed = await newestOnce(
        'acme',
        (one) => one.attempts === attempts && one.nextAttemptAt > one.lastAttemptAt,
      );
      waits.push(Math.floor((Date.parse(failed.nextAttemptAt) - Date.parse(failed.lastAttemptAt)) / 60_000));
      await api.sql.query('UPDATE webhook_deliveries SET next_attempt_at = created_at');
    }
    const last = await newestOnce('acme', ({ state }) => state === 'Failed');
    expect(waits).toEqual([0, 1, 5, 30, 120, 300, 480, 600]);
    expect(last).toMatchObject({ attempts: 9, responseStatus: 503, nextAttemptAt: null });
    expect(receiver.requests.map(({ headers }) => headers['webhook-id'])).toEqual(Array(9).fill(last.id));
  });

  test('HTTP 410 fails the delivery at once, and disables the webhook', async () => {
    const { receiver } = await register('acme');
    receiver.respond = (response) => response.writeHead(410).end();
    await raise('acme', 'ClusterUnavailable');
    const ended = await newestOnce('acme', ({ responseStatus }) => responseStatus === 410);
    const { enabled } = (await call('acme', 'GET', 'webhooks/pager')).body;
    expect([ended.state, ended.attempts, enabled]).toEqual(['Failed', 1, false]);
  });

  test("Retry-After delays the retry and the webhook's later events, but no other webhook", async () => {
    const { receiver } = await register('acme');
    const witness = await register('acme', 'witness');
    receiver.respond = (response) => response.writeHead(429, { 'retry-after': '600' }).end();
    await raise('acme', 'ClusterUnavailable');
    const first = await newestOnce('acme', ({ responseStatus }) => responseStatus === 429);
    for (const count of [2, 3]) {
      await raise('acme', 'ClusterUnavailable');
      await witness.got(count);
    }
    const minutes = Math.floor((Date.parse(first.nextAttemptAt) - Date.parse(first.lastAttemptAt)) / 60_000);
    expect([minutes, receiver.requests.length]).toEqual([10, 1]);
  });

  test('a disabled webhook gets only tests, which are not retried', async () => {
    const { receiver, verified } = await register('acme', 'pager', { enabled: false });
    const witness = await register('acme', 'witness');
    receiver.respond = (response) => response.writeHead(404).end();
    await raise('acme', 'ClusterUnavailable');
    await witness.got(1);
    await call('acme', 'POST', 'webhooks/pager:test', {});
    await newestOnce('acme', ({ state }) => state === 'Failed');
    expect(await logOf('acme')).toMatchObject([{ attempts: 1, error: 'the receiver returned HTTP 404' }]);
    expect(await verified(1)).toMatchObject([{ type: 'webhook.test' }]);
  });

  test("while all of a tenant's receivers hang, another tenant gets its notifications", async () => {
    const hanging = await Promise.all(Array.from({ length: 10 }, (_, n) => register('acme', `w${n}`)));
    hanging.forEach(({ receiver }) => (receiver.respond = () => undefined));
    const globex = await register('globex');
    await Promise.all(['one', 'two', 'three'].map((message) => raise('acme', 'ClusterUnavailable', message)));
    await Promise.all(hanging.map(({ got }) => got(1)));
    await raise('globex', 'ClusterUnavailable');
    await raise('globex', 'ClusterRecovered');
    expect(await globex.verified(2)).toMatchObject([{ type: 'cluster.down' }, { type: 'cluster.recovered' }]);
    // Each hanging receiver still has its first request open, and no other.
    const closed = hanging.map(({ receiver }) => receiver.requests.map(({ response }) => response.destroyed));
    expect(closed).toEqual(Array(10).fill([false]));
  });
});

test('a worker that is killed during a delivery loses no notification', async () => {
  const { receiver, got, verified } = await register('acme');
  const { respond } = receiver;
  receiver.respond = () => undefined;
  await raise('acme', 'ClusterUnavailable');
  await raise('acme', 'Restored');
  // The worker signs with its clock, so libfaketime must shift it too.
  const clock = Object.entries(process.env).filter(([name]) => /^LD_PRELOAD$|FAKE/.test(name));
  const settings = {
    ...Object.fromEntries(clock),
    ...env,
    ROLES: 'worker',
    LISTEN_HOST: '127.0.0.1',
    HTTP_PORT: String(await freePort()),
  };
  const killed = spawn(process.execPath, ['dist/main.js'], { env: settings, stdio: 'inherit' });
  const exited = once(killed, 'exit');
  await eventually('the first request', () => receiver.requests[0], 90_000).finally(() =>
    killed.kill('SIGKILL'),
  );
  await exited;
  receiver.respond = respond;
  await api.sql.query(`UPDATE webhook_deliveries SET claimed_until = claimed_until - interval '30 seconds'`);
  const worker = await aWorker();
  try {
    expect((await verified(3)).map(({ type }) => type)).toEqual([
      'cluster.down',
      'cluster.down',
      'cluster.restored',
    ]);
    const [first, again] = (await got(3)).map(({ headers }) => headers['webhook-id']);
    expect(again).toBe(first);
    await newestOnce('acme', ({ state }) => state === 'Delivered');
    expect(await logOf('acme')).toMatchObject([{ attempts: 1 }, { state: 'Delivered', attempts: 2 }]);
  } finally {
    await stopWorker(worker);
  }
});
