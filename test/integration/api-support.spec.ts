/** Tests a support session from start to end, as the operator, the tenant and both audit logs see it. */
import type { AddressInfo } from 'node:net';
import { createTestApi, type Answered, type TestApi, managedTemplate } from '../support/api';
import { EventStream, type ReceivedFrame } from '../support/event-stream';
import { eventually } from '../support/reconcile-fixture';

const REASON = 'etcd of demo answers slowly';

describe('a support session', () => {
  let api: TestApi;
  let base: string;
  let staff: string;
  let support: string;
  let admin: string;
  beforeAll(async () => {
    api = await createTestApi();
    await api.app.listen(0, '127.0.0.1');
    base = `http://127.0.0.1:${(api.app.getHttpServer().address() as AddressInfo).port}/api/v1`;
    staff = await api.token('platform', 'platform-admin');
    support = await api.token('platform', 'platform-support');
    admin = await api.token('acme', 'admin');
    for (const name of ['demo', 'second', 'own']) {
      const body = { template: managedTemplate(name) };
      expect((await api.send('POST', 'tenants/acme/templates:sync', { token: admin, body })).status).toBe(
        202,
      );
    }
    await api.sql.query(`UPDATE clusters SET managed = false WHERE name = 'own'`);
  });
  afterAll(() => api.close());

  const open = (clusters: string[], rest: object = {}, token = support): Promise<Answered> =>
    api.send('POST', 'tenants/acme/support-sessions', { token, body: { reason: REASON, clusters, ...rest } });
  const get = (path: string, token: string): Promise<Answered> =>
    api.send('GET', `tenants/acme/${path}`, { token });
  const pause = (cluster: string, token: string): Promise<Answered> =>
    api.send('POST', `tenants/acme/clusters/${cluster}:pause`, {
      token,
      body: { reason: 'to look in peace' },
      headers: { 'idempotency-key': `pause-${cluster}` },
    });
  const names = ({ body }: Answered): string[] => body.items.map((one: { name: string }) => one.name);

  test('needs a managed control plane, or the consent of the tenant', async () => {
    expect((await open(['own'])).body.code).toBe('SUPPORT_NOT_ALLOWED');
    expect((await open(['demo', 'own'])).body.code).toBe('SUPPORT_NOT_ALLOWED');
    const give = await api.send('PUT', 'tenants/acme/support-consent', { token: admin, body: {} });
    expect(give.body).toMatchObject({ given: true, until: null });
    const { body } = await open(['own']);
    expect((await get('clusters/own', body.token)).status).toBe(200);
    await api.send('DELETE', 'tenants/acme/support-consent', { token: admin });
    expect((await get('clusters/own', body.token)).body.code).toBe('SUPPORT_SESSION_ENDED');
    expect((await open(['own'])).body.code).toBe('SUPPORT_NOT_ALLOWED');
  });

  describe("whose operator's token ends first", () => {
    const openWith = async (token: string) => ({
      name: (await api.send('GET', 'whoami', { token })).body.name as string,
      session: (await open(['demo'], {}, token)).body as { id: string; token: string; expiresAt: string },
    });
    const listed = async (id: string): Promise<unknown> =>
      (await get('support-sessions', admin)).body.items.find((one: { id: string }) => one.id === id);

    test.each([
      ['given another role', 'PATCH', '', { role: 'platform-auditor' }],
      ['reissued', 'POST', ':reissue', { role: 'platform-support' }],
      ['rotated', 'POST', ':rotate', {}],
      ['revoked', 'DELETE', '', undefined],
    ] as const)(
      'is listed as ended and cannot be elevated, if the token is %s',
      async (_, method, verb, body) => {
        const { name, session } = await openWith(await api.token('platform', 'platform-support'));
        const changed = await api.send(method, `tenants/platform/tokens/${name}${verb}`, {
          token: staff,
          body,
        });
        expect(changed.status).toBeLessThan(300);
        expect((await get('clusters/demo', session.token)).status).toBe(401);
        expect(await listed(session.id)).toMatchObject({
          endedAt: expect.any(String),
          endedBy: 'token change',
        });
        const elevated = await api.send('POST', `tenants/acme/support-sessions/${session.id}:elevate`, {
          token: staff,
          body: { clusters: ['demo'], reason: REASON },
        });
        expect(elevated.body.code).toBe('SUPPORT_SESSION_CLOSED');
      },
    );

    test('is listed with the expiry of the token, if that is earlier', async () => {
      const expiry = new Date(Date.now() + 1_800_000);
      const { session } = await openWith(await api.token('platform', 'platform-support', expiry));
      expect(session.expiresAt).toBe(expiry.toISOString());
      expect(await listed(session.id)).toMatchObject({ expiresAt: expiry.toISOString(), endedAt: null });
    });
  });

  test('expires no later than the consent that it needs', async () => {
    const until = new Date(Date.now() + 600_000).toISOString();
    await api.send('PUT', 'tenants/acme/support-consent', { token: admin, body: { until } });
    expect((await open(['demo', 'own'])).body.expiresAt).toBe(until);
    expect((await open(['own'], { ttlSeconds: 60 })).body.expiresAt < until).toBe(true);
    expect((await open(['demo'])).body.expiresAt > until).toBe(true);
    await api.send('DELETE', 'tenants/acme/support-consent', { token: admin });
  });

  test('is refused while the consent is being revoked concurrently', async () => {
    await api.send('PUT', 'tenants/acme/support-consent', { token: admin, body: {} });
    await api.sql.query('BEGIN; DELETE FROM support_consents');
    let isAnswered = false;
    const opening = open(['own']).finally(() => (isAnswered = true));
    const waits = async (): Promise<boolean> =>
      isAnswered || ((await api.sql.query('SELECT FROM pg_locks WHERE NOT granted')).rowCount ?? 0) > 0;
    await eventually('it waits for the consent', waits).finally(() => api.sql.query('COMMIT'));
    expect((await opening).body.code).toBe('SUPPORT_NOT_ALLOWED');
  });

  test.each([
    { name: 'without a reason', body: { clusters: ['demo'] } },
    { name: 'with a one-word reason', body: { clusters: ['demo'], reason: 'help' } },
    { name: 'without a cluster', body: { clusters: [], reason: REASON } },
    { name: 'for longer than eight hours', body: { clusters: ['demo'], reason: REASON, ttlSeconds: 28_801 } },
  ])('is not opened $name', async ({ body }) => {
    const answer = await api.send('POST', 'tenants/acme/support-sessions', { token: support, body });
    expect(answer.body.code).toBe('REQUEST_INVALID');
  });

  test('lasts an hour by default, and cannot be opened by tenants, auditors or on the platform tenant', async () => {
    const { body } = await open(['demo']);
    const hour = Date.parse(body.expiresAt as string) - Date.parse(body.openedAt as string);
    expect([body.token, hour]).toEqual([expect.stringMatching(/^qs_[\w-]{43}$/), 3_600_000]);
    expect((await open(['demo'], {}, admin)).body.code).toBe('FORBIDDEN');
    expect((await open(['demo'], {}, await api.token('platform', 'platform-auditor'))).body.code).toBe(
      'FORBIDDEN',
    );
    const home = await api.send('POST', 'tenants/platform/support-sessions', {
      token: staff,
      body: { reason: REASON, clusters: ['demo'] },
    });
    expect(home.body.code).toBe('SUPPORT_NOT_ALLOWED');
  });

  test('sees only the clusters in its scope', async () => {
    const { token } = (await open(['demo'])).body;
    expect(names(await get('clusters', token))).toEqual(['demo']);
    expect((await get('operations', token)).body.items).toEqual([
      expect.objectContaining({ cluster: 'demo' }),
    ]);
    expect((await get('clusters/second', token)).body.code).toBe('CLUSTER_NOT_FOUND');
    const foreign = (await get('operations?cluster=second', admin)).body.items[0].id as string;
    expect((await get(`operations/${foreign}`, token)).status).toBe(404);
    for (const path of ['demo', 'demo/machines', 'demo/explain', 'demo/upgrades', 'demo/upgrade']) {
      expect([path, (await get(`clusters/${path}`, token)).status]).toEqual([path, 200]);
    }
    for (const path of ['events', 'stuck']) {
      expect([path, (await get(path, token)).status]).toEqual([path, 200]);
    }
  });

  test('does not see a later cluster of the same name', async () => {
    const { token } = (await open(['second'])).body;
    await api.sql.query(`UPDATE clusters SET name = 'former' WHERE name = 'second'`);
    await api.sql.query(`UPDATE clusters SET name = 'second' WHERE name = 'own'`);
    expect((await get('clusters/second', token)).status).toBe(404);
    await api.sql.query(`UPDATE clusters SET name = 'own' WHERE name = 'second'`);
    await api.sql.query(`UPDATE clusters SET name = 'second' WHERE name = 'former'`);
    expect((await get('clusters/second', token)).status).toBe(200);
  });

  test('changes nothing until it is elevated, and then on the named cluster only', async () => {
    const { token, id } = (await open(['demo', 'second'])).body;
    expect((await pause('demo', token)).body).toMatchObject({
      code: 'FORBIDDEN',
      help: expect.stringContaining('quorate support elevate'),
    });
    const elevate = (clusters: string[], as: string): Promise<Answered> =>
      api.send('POST', `tenants/acme/support-sessions/${id}:elevate`, {
        token: as,
        body: { reason: 'a disk has to be replaced', clusters },
      });
    expect((await elevate(['demo'], token)).body.code).toBe('FORBIDDEN');
    expect((await elevate(['demo'], support)).body.code).toBe('FORBIDDEN');
    expect((await elevate(['own'], staff)).body.code).toBe('SUPPORT_OUT_OF_SCOPE');
    expect((await elevate(['demo'], staff)).body.elevation).toMatchObject({ clusters: ['demo'] });
    const paused = await pause('demo', token);
    expect([paused.status, paused.body.pause.by]).toEqual([
      200,
      expect.stringMatching(/^support:platform-support-\w+@acme$/),
    ]);
    expect((await pause('demo', token)).headers['idempotency-replayed']).toBe('true');
    expect((await pause('second', token)).body.code).toBe('FORBIDDEN');
    await elevate([], staff);
    expect((await pause('demo', token)).body.code).toBe('FORBIDDEN');
  });

  test('may repeat its request for a replacement, and gets the same operation', async () => {
    const { token, id } = (await open(['second'])).body;
    await api.send('POST', `tenants/acme/support-sessions/${id}:elevate`, {
      token: staff,
      body: { reason: REASON, clusters: ['second'] },
    });
    await api.sql.query(
      `WITH machine AS (
         INSERT INTO cluster_machines (id, tenant_id, cluster_id, set_name, name, role, managed, state, ready)
         SELECT gen_random_uuid(), tenant_id, id, 's', 'w', 'worker', false, 'Running', true
         FROM clusters WHERE name = 'second' RETURNING *)
       INSERT INTO machine_requests (id, tenant_id, cluster_id, request_set_id, provider_id, name, spec)
       SELECT id, tenant_id, cluster_id, id, id, name, '{}' FROM machine`,
    );
    const replace = (): Promise<Answered> =>
      api.send('POST', 'tenants/acme/clusters/second/machines/w:remediate', {
        token,
        body: { reason: REASON },
      });
    const { body } = await replace();
    expect(body).toMatchObject({ kind: 'remediate' });
    expect((await replace()).body).toMatchObject({ id: body.id });
  });

  test("is visible in whoami and in the tenant's list, without its token", async () => {
    const { token, id } = (await open(['demo'])).body;
    const me = (await api.send('GET', 'whoami', { token })).body;
    expect(me).toMatchObject({
      tenant: 'acme',
      role: 'support-viewer',
      support: { session: id, reason: REASON, clusters: [{ name: 'demo', elevated: false }] },
    });
    const viewer = await api.token('acme', 'viewer');
    expect((await get('support-sessions', viewer)).body.items[0]).toMatchObject({
      id,
      reason: REASON,
      clusters: ['demo'],
      endedAt: null,
    });
    expect((await get('support-sessions', viewer)).text).not.toContain(token);
  });

  async function watching(token: string): Promise<EventStream> {
    const stream = new EventStream(`${base}/tenants/acme/watch`);
    expect((await stream.open(token)).status).toBe(200);
    const start = await stream.until((frame: ReceivedFrame) => frame.event === 'BOOKMARK');
    expect(start.flatMap((f) => (f.data.kind === 'Cluster' ? [f.data.object.name] : []))).toEqual(['demo']);
    return stream;
  }
  async function endOf(stream: EventStream): Promise<unknown> {
    const last = (await stream.until((frame) => frame.event === 'ERROR')).at(-1);
    expect(await stream.next()).toBeUndefined();
    return last?.data.object.code;
  }

  test.each([
    { name: 'its tenant', by: () => admin },
    { name: 'the platform', by: () => support },
  ])('closes its streams when $name ends it', async ({ by }) => {
    const { token, id } = (await open(['demo'])).body;
    const stream = await watching(token);
    const path = `tenants/acme/support-sessions/${id}`;
    expect((await api.send('DELETE', path, { token: by() })).status).toBe(204);
    expect(await endOf(stream)).toBe('SUPPORT_SESSION_ENDED');
    expect((await api.send('DELETE', path, { token: by() })).status).toBe(204);
  });

  test('tells its streams of its elevation', async () => {
    const staff = await api.token('platform', 'platform-admin');
    const { token, id } = (await open(['demo'], {}, staff)).body;
    await api.publish();
    const stream = await watching(token);
    const body = { clusters: ['demo'], reason: REASON };
    const path = `tenants/acme/support-sessions/${id}`;
    expect((await api.send('POST', `${path}:elevate`, { token: staff, body })).status).toBe(200);
    await api.publish();
    const frames = await stream.until(({ data }) => data.kind === 'Tenant');
    stream.close();
    await api.send('DELETE', path, { token: staff });
    expect(frames.at(-1)?.event).toBe('MODIFIED');
  });

  test('closes its streams when it expires or the token of its operator ends', async () => {
    const mortal = await api.token('platform', 'platform-support');
    const sessions = [(await open(['demo'])).body, (await open(['demo'], {}, mortal)).body];
    const streams = [await watching(sessions[0].token), await watching(sessions[1].token)];
    await api.sql.query(`UPDATE support_sessions SET expires_at = now() WHERE id = $1`, [sessions[0].id]);
    await api.sql.query(
      `UPDATE api_tokens SET revoked_at = now() WHERE id = (SELECT staff_token_id FROM support_sessions WHERE id = $1)`,
      [sessions[1].id],
    );
    expect(await Promise.all(streams.map(endOf))).toEqual(['SUPPORT_SESSION_ENDED', 'SUPPORT_SESSION_ENDED']);
  });

  test("is told that a cluster without autoscaling has no autoscaler's log", async () => {
    const { token } = (await open(['demo'])).body;
    expect((await get('clusters/demo/logs?component=cluster-autoscaler', token)).body).toMatchObject({
      lines: [],
      warnings: ['No autoscaler runs, because no pool of this cluster is autoscaled.'],
    });
  });

  test('each request is in both audit logs under both names, denials included', async () => {
    const { token, id } = (await open(['demo'])).body;
    await get('clusters/demo', token);
    await pause('demo', token);
    await get('tokens', token);
    const trail = async (tenant: string): Promise<unknown[]> => {
      const { body } = await api.send('GET', `tenants/${tenant}/audit?pageSize=500`, { token: staff });
      const rows = body.items as { action: string; object: string; outcome: string; detail: object }[];
      const ofSession = rows.filter((row) => JSON.stringify(row).includes(id as string)).reverse();
      expect(ofSession).toEqual(
        ofSession.map((row) => ({
          ...row,
          actor: expect.stringMatching(/^(support|platform):platform-support-/),
        })),
      );
      return ofSession.map(({ action, object, outcome }) => `${outcome} ${action} ${object}`);
    };
    const expected = [
      `allowed support-session.open support-session/${id}`,
      'allowed support.cluster.get cluster/demo',
      'denied support.cluster.pause cluster/demo',
      'denied support.token.list ',
    ];
    expect(await trail('acme')).toEqual(expected);
    expect(await trail('platform')).toEqual(expected);
    for (const tenant of ['acme', 'platform']) {
      const verdict = await api.send('GET', `tenants/${tenant}/audit:verify`, { token: staff });
      expect(verdict.body).toMatchObject({ intact: true });
    }
  });

  test("the audit log lists a session's changes and denials apart from its reads, and from another session's", async () => {
    const { token, id } = (await open(['second'])).body;
    const other = (await open(['second'])).body;
    await get('clusters/second', token);
    await get('clusters/second/machines', token);
    await get('clusters/second', other.token);
    await pause('made-up', token);
    const body = { clusters: ['second'], reason: REASON };
    await api.send('POST', `tenants/acme/support-sessions/${id}:elevate`, { token: staff, body });
    await api.send('POST', 'tenants/acme/clusters/second:resume', { token: admin, body: {} });
    await api.send('POST', 'tenants/acme/clusters/second:pause', { token, body: { reason: 'to look' } });
    const listed = async (query: string): Promise<string[]> =>
      ((await get(`audit?session=${id}${query}`, admin)).body.items as Record<string, string>[])
        .map(({ action, object, outcome }) => `${outcome} ${action} ${object}`)
        .reverse();
    expect(await listed('&only=changes')).toEqual([
      `allowed support-session.open support-session/${id}`,
      'denied support.cluster.pause cluster',
      `allowed support-session.elevate support-session/${id}`,
      'allowed support.cluster.pause cluster/second',
      'allowed cluster.pause cluster/second',
    ]);
    expect(await listed('&only=reads')).toEqual([
      'allowed support.cluster.get cluster/second',
      'allowed support.cluster-machine.list cluster/second',
    ]);
    expect(await listed('')).toHaveLength(7);
  });
});
