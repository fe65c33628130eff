import { managed, startAcmeApi, type AcmeApi } from '../support/acme-api';
import { createTestApi, type Answered, type TestApi } from '../support/api';

describe('clusters', () => {
  let api: TestApi;
  let operator: string;
  let viewer: string;
  let sync: AcmeApi['sync'];
  let get: AcmeApi['get'];
  beforeAll(async () => {
    ({ api, operator, viewer, sync, get } = await startAcmeApi());
  });
  afterAll(() => api.close());

  test('repeated deletions return one operation, and the name stays taken until it finishes', async () => {
    await sync(managed('doomed'));
    const { headers } = await get('clusters/doomed');
    const remove = (ifMatch?: string): Promise<Answered> =>
      api.send('DELETE', 'tenants/acme/clusters/doomed', {
        token: operator,
        headers: ifMatch === undefined ? {} : { 'if-match': ifMatch },
      });
    expect((await remove('"9999"')).status).toBe(412);
    const first = await remove(headers['etag']);
    expect([first.status, first.body.kind]).toEqual([202, 'delete']);
    const again = await api.send('POST', 'tenants/acme/templates:delete', {
      token: operator,
      body: { template: managed('doomed') },
    });
    expect(again.body.id).toBe(first.body.id);
    expect((await get('clusters/doomed')).body.state).toBe('Deleting');
    const taken = await sync(managed('doomed'));
    expect([taken.status, taken.body.code]).toEqual([409, 'CLUSTER_DELETING']);
    await api.sql.query(`DELETE FROM clusters WHERE name = 'doomed'`);
    expect((await sync(managed('doomed'))).status).toBe(202);
  });

  test('a cluster reports its explanation, its machines and whether a template is in sync', async () => {
    await sync(managed('told'));
    const {
      rows: [cluster],
    } = await api.sql.query<{ id: string; tenant_id: string }>(
      `SELECT id, tenant_id FROM clusters WHERE name = 'told'`,
    );
    await api.sql.query(
      `INSERT INTO cluster_machines (id, tenant_id, cluster_id, set_name, name, role, managed, state, ready) VALUES (gen_random_uuid(), $1, $2, 'control-planes', 'told-cp-1', 'control-plane', true, 'Running', true)`,
      [cluster?.tenant_id, cluster?.id],
    );
    const machines = (await get('clusters/told/machines')).body;
    expect(machines).toMatchObject({
      nextPageToken: '',
      items: [{ name: 'told-cp-1', set: 'control-planes', managed: true, ready: true }],
    });
    expect((await get('clusters/told/explain')).body).toMatchObject({
      cluster: 'told',
      summary: 'not reconciled yet',
      next: [],
      waiting: [],
      refused: [],
      replacements: [],
    });
    const status = (template: string): Promise<Answered> =>
      api.send('POST', 'tenants/acme/templates:status', { token: viewer, body: { template } });
    expect((await status(managed('told'))).body).toMatchObject({
      exists: true,
      inSync: true,
      operation: { kind: 'create' },
    });
    expect((await status(managed('told', 'labels:\n  a: b\n'))).body.inSync).toBe(false);
    expect((await status(managed('unheard-of'))).body).toMatchObject({
      exists: false,
      status: null,
      operation: null,
    });
  });

  test('explain lists replaced machines with reason and member counts, without request IDs', async () => {
    await sync(managed('mended'));
    await api.sql.query(
      `INSERT INTO remediations (id, tenant_id, cluster_id, machine_set_id, request_id, hostname, reason, message, arithmetic, attempt, started_at, ended_at, outcome)
       SELECT gen_random_uuid(), tenant_id, id, gen_random_uuid(), gen_random_uuid(), 'mended-cp-2', 'NoAnswer', 'silent for 5 minutes', '{"unhealthy": 1, "maxUnhealthy": 1}', n, now() - make_interval(mins => 10 - n), CASE n WHEN 1 THEN now() END, CASE n WHEN 1 THEN 'Failed' END
       FROM clusters, generate_series(1, 2) AS n WHERE name = 'mended'`,
    );
    const { replacements } = (await get('clusters/mended/explain')).body;
    const told = {
      machine: 'mended-cp-2',
      reason: 'NoAnswer',
      message: 'silent for 5 minutes',
      arithmetic: { unhealthy: 1, maxUnhealthy: 1 },
      startedAt: expect.any(String),
    };
    expect(replacements).toEqual([
      { ...told, attempt: 2, outcome: 'Replacing', endedAt: null },
      { ...told, attempt: 1, outcome: 'Failed', endedAt: expect.any(String) },
    ]);
  });

  test('a timeline pages events and operations, newest first, and outlives its cluster', async () => {
    await sync(managed('storied'));
    const [cluster] = (await api.sql.query(`SELECT id, tenant_id FROM clusters WHERE name = 'storied'`)).rows;
    await api.sql.query(
      `INSERT INTO events (id, tenant_id, cluster_id, type, reason, message, count, first_at, last_at)
       SELECT gen_random_uuid(), $1, $2, 'Warning', 'MembersUnhealthy', 'm' || n, n, '2026-01-01', now() + n * interval '1 microsecond'
       FROM generate_series(1, 3) n`,
      [cluster?.tenant_id, cluster?.id],
    );
    const told: string[] = [];
    const read = async (token = ''): Promise<void> => {
      const { status, body } = await get(`clusters/storied/timeline?pageSize=2&pageToken=${token}`);
      expect(status).toBe(200);
      const { items, nextPageToken } = body as unknown as {
        items: { kind: string; reason: string; message: string }[];
        nextPageToken: string;
      };
      told.push(...items.map((e) => `${e.kind} ${e.reason} ${e.message}`));
      await (nextPageToken === '' ? undefined : read(nextPageToken));
    };
    await read();
    const events = ['m3', 'm2', 'm1'].map((message) => `event MembersUnhealthy ${message}`);
    expect(told).toEqual([...events, expect.stringMatching(/^operation CreateAsked requested by operator/)]);
    await api.sql.query(`DELETE FROM clusters WHERE name = 'storied'`);
    expect((await get('clusters/storied/timeline')).status).toBe(200);
    expect((await get('clusters/nobody/timeline')).status).toBe(404);
  });

  test('paging returns each cluster once, and a page token works only for its own list', async () => {
    for (const name of ['paged-a', 'paged-b', 'paged-c']) {
      await sync(managed(name));
    }
    const seen: string[] = [];
    let token = '';
    do {
      const { body } = await get(`clusters?pageSize=2&pageToken=${token}`);
      seen.push(...body.items.map((c: { name: string }) => c.name));
      token = body.nextPageToken;
    } while (token !== '');
    expect(seen).toEqual([...new Set(seen)].sort());
    expect(seen).toEqual(expect.arrayContaining(['paged-a', 'paged-b', 'paged-c']));
    const { body } = await get('clusters?pageSize=1');
    expect((await get(`operations?pageToken=${body.nextPageToken}`)).body.code).toBe('PAGE_TOKEN_INVALID');
    const globex = await api.token('globex', 'viewer');
    const stolen = await api.send('GET', `tenants/globex/clusters?pageToken=${body.nextPageToken}`, {
      token: globex,
    });
    expect(stolen.body.code).toBe('PAGE_TOKEN_INVALID');
  });

  test('the cluster list is filtered, sorted and paged, and the summary counts match it', async () => {
    for (const name of ['filtered-b', 'filtered-a', 'filtered-c']) {
      await sync(managed(name));
    }
    await api.sql.query(`UPDATE clusters SET state = 'Ready' WHERE name IN ('filtered-a', 'filtered-b')`);
    await api.sql.query(`UPDATE clusters SET delete_requested_at = now() WHERE name = 'filtered-b'`);
    const names = async (query: string, token = ''): Promise<string[]> => {
      const { body } = await get(`clusters?search=FILTERED-&pageSize=1&${query}&pageToken=${token}`);
      const found = body.items.map((c: { name: string }) => c.name.at(-1));
      return body.nextPageToken === '' ? found : [...found, ...(await names(query, body.nextPageToken))];
    };
    const talos = (await get('clusters/filtered-a')).body.talosVersion;
    const table = {
      'order=name': 'abc',
      'order=-name': 'cba',
      'order=createdAt': 'bac',
      'order=-createdAt': 'cab',
      'state=Ready': 'a',
      'state=Deleting': 'b',
      'state=Ready,Deleting': 'ab',
      [`talosVersion=${talos}`]: 'abc',
      'talosVersion=1.8.0': '',
      'kubernetesVersion=1.26.0': '',
    };
    for (const [query, found] of Object.entries(table)) {
      expect([query, (await names(query)).join('')]).toEqual([query, found]);
    }
    const { total, states, talosVersions } = (await get('clusters:summary')).body;
    const all = (await get('clusters?pageSize=500')).body.items;
    expect(total).toBe(all.length);
    const sum = (shares: { count: number }[]): number => shares.reduce((n, { count }) => n + count, 0);
    expect([sum(states), sum(talosVersions)]).toEqual([total, total]);
    const deleting = all.filter((c: { state: string }) => c.state === 'Deleting').length;
    expect(states).toContainEqual({ value: 'Deleting', count: deleting });
  });
});

describe('an installation for untrusted tenants', () => {
  test('warns in a preview of authorized networks that leave out the caller', async () => {
    const api = await createTestApi();
    const token = await api.token('acme', 'operator');
    const warnings = async (network: string) => {
      const template = managed('closed').replace(
        'talos:',
        `features: {authorizedNetworks: [${network}]}\ntalos:`,
      );
      const { body } = await api.send('POST', 'tenants/acme/templates:preview', {
        token,
        body: { template },
      });
      return body.warnings.filter(({ code }: { code: string }) => code === 'CALLER_NOT_AUTHORIZED');
    };
    const found = [await warnings('127.0.0.0/8'), await warnings('192.0.2.0/24')];
    await api.close();
    expect(found).toMatchObject([[], [{ line: 5, reason: expect.stringContaining('127.0.0.1') }]]);
  });

  test('creates managed control planes with hidden nodes', async () => {
    const api = await createTestApi({ CONTROL_PLANE_NODES: '' });
    const token = await api.token('acme', 'operator');
    const body = { template: managed('shared') };
    await api.send('POST', 'tenants/acme/templates:sync', { token, body });
    const made = await api.send('GET', 'tenants/acme/clusters/shared', { token });
    expect(made.body).toMatchObject({ managed: true, hiddenNodes: true });
    await api.close();
  });
});
