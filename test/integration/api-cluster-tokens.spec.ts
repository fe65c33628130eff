/** Tests tokens limited to some clusters, token rotation, and recovery for a tenant that lost its admin token. */
import { createTestApi, type Answered, type TestApi } from '../support/api';

const template = (name: string, label = 'a'): string =>
  `kind: Cluster\nname: ${name}\nlabels:\n  team: ${label}\nkubernetes:\n  version: v1.31.1\ntalos:\n  version: v1.8.2\n---\nkind: ControlPlane\nmanaged:\n  enabled: true\n  provider: default\n  size: xs\n`;

let api: TestApi;
let admin: string;
beforeAll(async () => {
  api = await createTestApi();
  admin = await api.token('acme', 'admin');
  for (const name of ['mine', 'theirs']) {
    expect((await sync(name, admin)).status).toBe(202);
  }
});
afterAll(() => api.close());

interface Access {
  readonly resource: string;
  readonly verb: string;
}
const sync = (name: string, token: string, label?: string): Promise<Answered> =>
  api.send('POST', 'tenants/acme/templates:sync', { token, body: { template: template(name, label) } });
const get = (path: string, token: string): Promise<Answered> =>
  api.send('GET', `tenants/acme/${path}`, { token });
const make = (body: object, token = admin): Promise<Answered> =>
  api.send('POST', 'tenants/acme/tokens', { token, body });
const rotate = (name: string, body: object = {}): Promise<Answered> =>
  api.send('POST', `tenants/acme/tokens/${name}:rotate`, { token: admin, body });
const names = ({ body }: Answered): string[] => body.items.map((one: { name: string }) => one.name);

describe('a token for one cluster', () => {
  let token: string;
  beforeAll(async () => {
    const made = await make({ name: 'deploy', role: 'operator', clusters: ['mine'] });
    expect(made.body).toMatchObject({ role: 'operator', clusters: ['mine'] });
    token = made.body.token;
  });

  test('shows its role and cluster in whoami', async () => {
    expect((await api.send('GET', 'whoami', { token })).body).toMatchObject({
      role: 'cluster-operator',
      clusters: ['mine'],
    });
  });

  test('lists and reads only that cluster', async () => {
    expect(names(await get('clusters', token))).toEqual(['mine']);
    expect((await get('clusters/theirs', token)).body.code).toBe('CLUSTER_NOT_FOUND');
    const { items } = (await get('operations', token)).body;
    expect(items.map((one: { cluster: string }) => one.cluster)).toEqual(['mine']);
    expect((await get('audit', token)).status).toBe(403);
  });

  test('can pause and sync that cluster', async () => {
    const paused = await api.send('POST', 'tenants/acme/clusters/mine:pause', {
      token,
      body: { reason: 'to try' },
    });
    expect([paused.status, paused.body.pause.by]).toEqual([200, 'token:deploy']);
    expect((await sync('mine', token, 'b')).status).toBe(202);
    expect((await get('clusters/mine', admin)).body.labels).toEqual({ team: 'b' });
  });

  test('is told by the permissions list that it cannot create a cluster', async () => {
    const { body } = await get('permissions', token);
    const create = body.items.find(
      ({ resource, verb }: Access) => resource === 'cluster' && verb === 'create',
    );
    expect(create.refused.help).toContain('a token for the whole tenant');
  });

  test('creates no cluster, and cannot see which names are taken', async () => {
    const taken = await sync('theirs', token);
    const free = await sync('nowhere', token);
    expect([taken.body.code, free.body.code]).toEqual(['FORBIDDEN', 'FORBIDDEN']);
    expect(taken.body.detail.replace('theirs', 'X')).toBe(free.body.detail.replace('nowhere', 'X'));
  });

  test('does not reach a later cluster of the same name', async () => {
    await api.sql.query(`UPDATE clusters SET name = 'former' WHERE name = 'mine'`);
    await api.sql.query(`UPDATE clusters SET name = 'mine' WHERE name = 'theirs'`);
    expect((await get('clusters/mine', token)).status).toBe(404);
    await api.sql.query(`UPDATE clusters SET name = 'theirs' WHERE name = 'mine'`);
    await api.sql.query(`UPDATE clusters SET name = 'mine' WHERE name = 'former'`);
  });

  test('is held to a quota that counts the machines of other clusters', async () => {
    const workers = (count: number): string =>
      `${template('mine', 'b')}---\nkind: Workers\nmachineClass:\n  name: pool\n  size: ${count}\n`;
    await api.send('POST', 'tenants/acme/providers', { token: admin, body: { name: 'rack' } });
    const shape = { name: 'pool', provider: 'rack', cpus: 1, memoryBytes: 2 ** 31, diskBytes: 2 ** 34 };
    await api.send('POST', 'tenants/acme/machine-classes', { token: admin, body: shape });
    const others = workers(2).replace('name: mine', 'name: theirs');
    const send = (text: string, as: string): Promise<Answered> =>
      api.send('POST', 'tenants/acme/templates:sync', { token: as, body: { template: text } });
    expect((await send(others, admin)).status).toBe(202);
    const staff = await api.token('platform', 'platform-admin');
    await api.send('PUT', 'tenants/acme/quota', { token: staff, body: { machines: 3 } });
    expect((await send(workers(2), token)).body.code).toBe('QUOTA_EXCEEDED');
    expect((await send(workers(1), token)).status).toBe(202);
  });

  test.each([
    { name: 'for an unknown cluster', body: { clusters: ['nowhere'] }, code: 'CLUSTER_NOT_FOUND' },
    { name: 'with the admin role', body: { role: 'admin', clusters: ['mine'] }, code: 'TOKEN_ROLE_INVALID' },
  ])('cannot be created $name', async ({ body, code }) => {
    expect((await make({ name: 'never', role: 'viewer', ...body })).body.code).toBe(code);
  });
});

describe('rotation', () => {
  const works = async (token: string): Promise<boolean> => (await get('clusters', token)).status === 200;

  test('invalidates the former secret at once, or after keepFormerSeconds', async () => {
    const first = (await make({ name: 'robot', role: 'viewer' })).body.token as string;
    const second = (await rotate('robot')).body.token as string;
    expect([await works(first), await works(second)]).toEqual([false, true]);
    const third = (await rotate('robot', { keepFormerSeconds: 3600 })).body.token as string;
    expect([await works(first), await works(second), await works(third)]).toEqual([false, true, true]);
    await api.sql.query(`UPDATE api_tokens SET former_until = now() WHERE name = 'robot'`);
    expect([await works(second), await works(third)]).toEqual([false, true]);
    await rotate('robot', { keepFormerSeconds: 3600 });
    await api.send('DELETE', 'tenants/acme/tokens/robot', { token: admin });
    expect(await works(third)).toBe(false);
    expect((await rotate('robot')).body.code).toBe('TOKEN_NOT_FOUND');
  });
});

describe('a reissue', () => {
  const reissue = (name: string, body: object): Promise<Answered> =>
    api.send('POST', `tenants/acme/tokens/${name}:reissue`, { token: admin, body });

  test('gives a new scope and secret, ends both earlier secrets and the browser session, and is audited', async () => {
    const first = (await make({ name: 'ci', role: 'viewer', clusters: ['mine'], ttlSeconds: 60 })).body.token;
    const second = (await rotate('ci', { keepFormerSeconds: 3600 })).body.token;
    const signedIn = await api.send('POST', 'session', { body: { token: second } });
    const headers = { cookie: signedIn.headers['set-cookie']?.split(';')[0] ?? '' };
    const statuses = async (): Promise<number[]> =>
      (
        await Promise.all(
          [{ token: first }, { token: second }, { headers }].map((as) => api.send('GET', 'whoami', as)),
        )
      ).map(({ status }) => status);
    expect(await statuses()).toEqual([200, 200, 200]);

    const { body } = await reissue('ci', { role: 'operator', clusters: ['theirs'] });
    const { id } = (await get('clusters/theirs', admin)).body;
    expect(body).toMatchObject({ name: 'ci', role: 'operator', clusterIds: [id], expiresAt: null });
    expect(names(await get('clusters', body.token))).toEqual(['theirs']);
    expect(await statuses()).toEqual([401, 401, 401]);
    expect((await get('audit?action=token.reissue', admin)).body.items).toMatchObject([
      {
        object: 'token/ci',
        detail: { role: 'operator', clusters: ['theirs'], former: { role: 'viewer', clusters: ['mine'] } },
      },
    ]);
    expect((await reissue('ci', { role: 'admin' })).body.clusters).toBeNull();
  });

  test.each([
    [{ role: 'admin', clusters: ['mine'] }, 'TOKEN_ROLE_INVALID'],
    [{ role: 'platform-admin' }, 'TOKEN_ROLE_INVALID'],
    [{ role: 'viewer', clusters: ['nowhere'] }, 'CLUSTER_NOT_FOUND'],
  ])('as %j fails with %s, and the secret keeps working', async (terms, code) => {
    const name = `kept-${terms.role}`;
    const { token } = (await make({ name, role: 'viewer' })).body;
    expect((await reissue(name, terms)).body.code).toBe(code);
    expect((await get('clusters', token)).status).toBe(200);
  });

  test('of a revoked token fails', async () => {
    await make({ name: 'ended', role: 'viewer' });
    await api.send('DELETE', 'tenants/acme/tokens/ended', { token: admin });
    expect((await reissue('ended', { role: 'viewer' })).body.code).toBe('TOKEN_NOT_FOUND');
  });
});

describe('a tenant that has lost its admin', () => {
  const recovery = 'the laptop with the token is gone';

  test('gets a recovery token from the platform that is audited and valid after 24 hours', async () => {
    const staff = await api.token('platform', 'platform-admin');
    expect((await make({ name: 'lost', role: 'admin' }, staff)).body.code).toBe('TENANT_HAS_ADMIN');
    expect((await make({ name: 'lost', role: 'operator', recovery }, staff)).body.code).toBe(
      'TENANT_HAS_ADMIN',
    );
    const { body } = await make({ name: 'lost', role: 'admin', recovery }, staff);
    const wait = Date.parse(body.validFrom as string) - Date.parse(body.createdAt as string);
    expect(Math.round(wait / 3_600_000)).toBe(24);
    expect((await get('clusters', body.token)).body.code).toBe('TOKEN_INVALID');
    await api.sql.query(`UPDATE api_tokens SET valid_from = now() WHERE name = 'lost'`);
    expect((await get('clusters', body.token)).status).toBe(200);
    for (const tenant of ['acme', 'platform']) {
      const trail = await api.send('GET', `tenants/${tenant}/audit?action=token.create`, { token: staff });
      expect(trail.body.items[0]).toMatchObject({
        object: expect.stringMatching(/token\/lost$/),
        detail: { recovery },
      });
    }
  });
});
