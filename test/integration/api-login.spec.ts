/** Tests OpenID Connect login against a certified provider, from the CLI to the role bound to a group. */
import { createHash, randomBytes } from 'node:crypto';
import type { AddressInfo } from 'node:net';
import { FakeTerminal } from '../fakes/terminal';
import { hashToken } from '../../src/platform/api-token';
import { TokenLookupRepository } from '../../src/modules/access/token-lookup.repository';
import { createTestApi, type Answered, type TestApi } from '../support/api';
import { confirmDevice, logInAs, startIssuer, type TestIssuer } from '../support/oidc-browser';
import { eventually } from '../support/reconcile-fixture';

const PUBLIC_URL = 'http://quorate.test';
const CALLBACK = `${PUBLIC_URL}/api/v1/auth/callback`;
const HERE = 'http://127.0.0.1:9/done';

/** Each is a cluster with a group of its own. */
const EVERYWHERE = Array.from({ length: 150 }, (_, n) => `site-${n}`);

/** Flips a bit of the last byte. Replacing characters is not enough, because they may encode the same bytes. */
function tampered(sealed: string): string {
  const bytes = Buffer.from(sealed, 'base64url');
  const last = bytes.length - 1;
  bytes.writeUInt8(bytes.readUInt8(last) ^ 1, last);
  return bytes.toString('base64url');
}

describe('login by OpenID Connect', () => {
  let api: TestApi;
  let corp: TestIssuer;
  let staffOnly: TestIssuer;
  let admin: string;
  const terminal = new FakeTerminal();
  beforeAll(async () => {
    corp = await startIssuer(CALLBACK, {
      alice: ['devs', 'leads'],
      bob: ['devs'],
      carol: ['none'],
      dave: ['shop'],
      erin: ['shop', 'web'],
      frank: EVERYWHERE,
      ivy: ['guests'],
      mallory: ['user:ivy@example.com'],
    });
    staffOnly = await startIssuer(CALLBACK, { alice: ['devs'], olga: ['oncall'] }, { devices: false });
    const client = { clientId: 'quorate', clientSecret: 'of-the-test' };
    api = await createTestApi({
      PUBLIC_URL,
      OIDC_ISSUERS: JSON.stringify([
        { name: 'corp', url: corp.url, ...client },
        { name: 'staff', url: staffOnly.url, realm: 'platform', ...client },
      ]),
    });
    admin = await api.token('acme', 'admin');
    await bind('acme', { issuer: 'corp', group: 'devs', role: 'viewer' }, admin);
    await bind('acme', { issuer: 'corp', group: 'leads', role: 'operator' }, admin);
  });
  afterAll(async () => {
    corp.stop();
    staffOnly.stop();
    terminal.remove();
    await api.close();
  });

  const bind = (tenant: string, body: object, token: string): Promise<Answered> =>
    api.send('POST', `tenants/${tenant}/role-bindings`, { token, body });
  const pathOf = (url: URL): string => `${url.pathname}${url.search}`;

  /** Follows a login up to the issuer's redirect back to Quorate. */
  async function passIssuer(login: string, query: Record<string, string> = {}) {
    const verifier = randomBytes(32).toString('base64url');
    const challenge = createHash('sha256').update(verifier).digest('base64url');
    const asked = new URLSearchParams({ issuer: 'corp', redirect: HERE, state: 'mine', challenge, ...query });
    const begun = await api.send('GET', `auth/login?${asked.toString()}`);
    expect([begun.status, begun.body]).toEqual([302, undefined]);
    return { verifier, callback: await logInAs(login, begun.headers['location'] ?? '', CALLBACK) };
  }
  /** What the program that began gets back, and what it may redeem it with. */
  async function logIn(login: string, query: Record<string, string> = {}) {
    const { callback, verifier } = await passIssuer(login, query);
    const finished = await api.send('GET', pathOf(callback));
    const back = new URL(finished.headers['location'] ?? '');
    expect([finished.status, back.origin + back.pathname, back.searchParams.get('state')]).toEqual([
      302,
      HERE,
      'mine',
    ]);
    return { callback, verifier, code: back.searchParams.get('code'), error: back.searchParams.get('error') };
  }
  const redeem = (code: string | null, verifier: string): Promise<Answered> =>
    api.send('POST', 'auth/token', { body: { code, verifier } });

  test('grants the highest role among the groups, under the subject from the issuer', async () => {
    const { code, verifier } = await logIn('alice');
    const { status, body } = await redeem(code, verifier);
    expect([status, body]).toEqual([
      201,
      expect.objectContaining({ role: 'operator', subject: 'corp:alice@example.com' }),
    ]);
    const me = await api.send('GET', 'whoami', { token: body.token });
    expect(me.body).toMatchObject({ name: 'corp:alice@example.com', role: 'operator', tenant: 'acme' });
    const trail = await api.send('GET', 'tenants/acme/audit?action=login', { token: admin });
    expect(trail.body.items[0]).toMatchObject({ actor: 'user:corp:alice@example.com' });
    expect(JSON.stringify(trail.body)).not.toContain(body.token);
    const stored = await api.app.get(TokenLookupRepository).find(hashToken(body.token));
    expect(stored?.principal.groups).toEqual(['corp:devs', 'corp:leads']);
  });

  test('signs a browser in, and the login ends when it signs out', async () => {
    const { code, verifier } = await logIn('alice');
    const { status, body, headers } = await api.send('POST', 'session', { body: { code, verifier } });
    expect([status, body.principal]).toEqual([
      201,
      expect.objectContaining({ name: 'corp:alice@example.com', role: 'operator', tenant: 'acme' }),
    ]);
    const tokens = async (): Promise<unknown[]> =>
      (
        (await api.send('GET', 'tenants/acme/tokens?pageSize=500', { token: admin })).body.items as {
          person: string | null;
          revokedAt: string | null;
        }[]
      ).filter(({ person, revokedAt }) => person !== null && revokedAt === null);
    const before = (await tokens()).length;
    const cookie = headers['set-cookie']?.split(';')[0] ?? '';
    const signedOut = await api.send('DELETE', 'session', {
      headers: { cookie, 'x-quorate-csrf': body.csrfToken },
    });
    expect([signedOut.status, (await tokens()).length]).toEqual([204, before - 1]);
    expect((await api.send('POST', 'session', { body: { code, verifier } })).body.code).toBe('LOGIN_FAILED');
  });

  test('an invitation gives its role to the user who signs in, and to no group of that name', async () => {
    const token = await api.token('globex', 'admin');
    const invited = await api.send('POST', 'tenants/globex/invitations', {
      token,
      body: { name: 'ivy', role: 'operator' },
    });
    const code = new URL(invited.body.url as string).hash.replace('#invitation=', '');
    const accept = (login?: object): Promise<Answered> =>
      api.send('POST', 'invitations:accept', { body: { code, login } });
    const identify = async (
      user: string,
      issuer = 'corp',
    ): Promise<{ code: string | null; verifier: string }> => {
      const { code, verifier } = await logIn(user, { purpose: 'invitation', issuer });
      return { code, verifier };
    };
    expect((await accept()).body.code).toBe('INVITATION_NEEDS_LOGIN');
    expect((await accept(await identify('olga', 'staff'))).body.code).toBe('INVITATION_NEEDS_LOGIN');
    const ivy = await identify('ivy');
    expect((await redeem(ivy.code, ivy.verifier)).body.code).toBe('LOGIN_FAILED');
    const accepted = await accept(ivy);
    const me = await api.send('GET', 'whoami', { token: accepted.body.token });
    expect(me.body).toMatchObject({ name: 'corp:ivy@example.com', role: 'operator', tenant: 'globex' });
    const stored = await api.app.get(TokenLookupRepository).find(hashToken(accepted.body.token));
    expect(stored?.principal.groups).toEqual(['corp:guests']);
    expect((await logIn('mallory')).error).toBe('LOGIN_NOT_ALLOWED');

    const again = await logIn('ivy');
    const operator = await api.token('platform', 'platform-admin');
    await api.send('POST', 'tenants/globex:suspend', { token: operator, body: { reason: 'unpaid' } });
    expect((await redeem(again.code, again.verifier)).body.code).toBe('TENANT_SUSPENDED');
    await api.send('POST', 'tenants/globex:resume', { token: operator });
    expect((await redeem(again.code, again.verifier)).body.role).toBe('operator');
  });

  test('a code works once, and only for the client that began the login', async () => {
    const { code, verifier, callback } = await logIn('bob');
    expect((await redeem(code, randomBytes(32).toString('base64url'))).body.code).toBe('LOGIN_FAILED');
    expect((await redeem(tampered(code!), verifier)).body.code).toBe('LOGIN_FAILED');
    expect((await redeem(code, verifier)).status).toBe(201);
    expect((await redeem(code, verifier)).body.code).toBe('LOGIN_FAILED');
    const again = new URL((await api.send('GET', pathOf(callback))).headers['location'] ?? '');
    expect([again.searchParams.get('code'), again.searchParams.get('error')]).toEqual([null, 'LOGIN_FAILED']);
  });

  test('rejects a modified state or a mixed-up issuer', async () => {
    const { callback } = await passIssuer('bob');
    const forged = new URL(callback);
    forged.searchParams.set('state', tampered(forged.searchParams.get('state')!));
    expect((await api.send('GET', pathOf(forged))).body.code).toBe('LOGIN_FAILED');
    const mixed = new URL(callback);
    mixed.searchParams.set('iss', staffOnly.url);
    const back = new URL((await api.send('GET', pathOf(mixed))).headers['location'] ?? '');
    expect(back.searchParams.get('error')).toBe('LOGIN_FAILED');
    const untouched = new URL((await api.send('GET', pathOf(callback))).headers['location'] ?? '');
    expect(untouched.searchParams.get('code')).not.toBeNull();
  });

  test.each([
    { name: 'a group without a role', login: 'carol', query: {}, error: 'LOGIN_NOT_ALLOWED' },
    { name: 'another tenant', login: 'alice', query: { tenant: 'globex' }, error: 'LOGIN_NOT_ALLOWED' },
    {
      name: 'an unknown tenant',
      login: 'alice',
      query: { tenant: 'no' },
      error: 'LOGIN_NOT_ALLOWED',
    },
    {
      name: 'a group of the same name at the issuer of the platform',
      login: 'alice',
      query: { issuer: 'staff' },
      error: 'LOGIN_NOT_ALLOWED',
    },
  ])('refuses $name', async ({ login, query, error }) => {
    expect(await logIn(login, query as Record<string, string>)).toMatchObject({ code: null, error });
  });

  test('operators have their own issuer, and tenants cannot name it', async () => {
    const staff = await api.token('platform', 'platform-admin');
    const oncall = { issuer: 'staff', group: 'oncall', role: 'platform-support' };
    expect((await bind('acme', { ...oncall, role: 'viewer' }, admin)).body.code).toBe('ISSUER_NOT_FOUND');
    expect((await bind('platform', { ...oncall, issuer: 'corp' }, staff)).body.code).toBe('ISSUER_NOT_FOUND');
    expect((await bind('platform', oncall, staff)).status).toBe(201);
    const { code, verifier } = await logIn('olga', { issuer: 'staff' });
    expect((await redeem(code, verifier)).body.role).toBe('platform-support');
  });

  test('a user with roles in several tenants must choose one', async () => {
    const other = await api.token('globex', 'admin');
    const { body } = await bind('globex', { issuer: 'corp', group: 'leads', role: 'admin' }, other);
    expect((await logIn('alice')).error).toBe('LOGIN_TENANT_NEEDED');
    const { code, verifier } = await logIn('alice', { tenant: 'globex' });
    expect((await redeem(code, verifier)).body.role).toBe('admin');
    await api.send('DELETE', `tenants/globex/role-bindings/${body.id}`, { token: other });
  });

  test('deleting a role binding revokes its logins and pending codes', async () => {
    const bound = await bind('acme', { issuer: 'corp', group: 'none', role: 'viewer' }, admin);
    const first = await logIn('carol');
    const second = await logIn('carol');
    const { token } = (await redeem(first.code, first.verifier)).body;
    expect((await api.send('GET', 'tenants/acme/clusters', { token })).status).toBe(200);
    await api.send('DELETE', `tenants/acme/role-bindings/${bound.body.id}`, { token: admin });
    expect((await api.send('GET', 'tenants/acme/clusters', { token })).body.code).toBe('TOKEN_INVALID');
    expect((await redeem(second.code, second.verifier)).body.code).toBe('LOGIN_FAILED');
  });

  test('a promotion and a demotion apply at once, to the logins of that binding alone', async () => {
    const { id } = (await bind('acme', { issuer: 'corp', group: 'none', role: 'viewer' }, admin)).body;
    const path = `tenants/acme/role-bindings/${id}`;
    const tokenOf = async (user: string): Promise<string> => {
      const { code, verifier } = await logIn(user);
      return (await redeem(code, verifier)).body.token;
    };
    const roleOf = async (token: string): Promise<string> => {
      const { body } = await api.send('GET', 'whoami', { token });
      return body.role ?? body.code;
    };
    const logins = [await tokenOf('bob'), await tokenOf('carol')];
    await api.send('PATCH', path, { token: admin, body: { role: 'admin' } });
    logins.push(await tokenOf('carol'));
    expect(await Promise.all(logins.map(roleOf))).toEqual(['viewer', 'admin', 'admin']);
    const pending = await logIn('carol');
    const demoted = await api.send('PATCH', path, { token: admin, body: { role: 'operator' } });
    expect(demoted.body).toMatchObject({ id, role: 'operator' });
    expect(await Promise.all(logins.map(roleOf))).toEqual(['viewer', 'operator', 'operator']);
    expect((await redeem(pending.code, pending.verifier)).body.role).toBe('operator');
    const trail = await api.send('GET', 'tenants/acme/audit?action=role-binding.update', { token: admin });
    expect(trail.body.items[0].detail).toMatchObject({
      role: 'operator',
      former: { role: 'admin' },
      logins: 2,
    });
    await api.send('DELETE', path, { token: admin });
  });

  test('deleting a role binding also revokes a concurrent login', async () => {
    const bound = await bind('acme', { issuer: 'corp', group: 'none', role: 'viewer' }, admin);
    const { code, verifier } = await logIn('carol');
    // Count only this database's sessions, because other tests share the server.
    const waiting = async (count: number): Promise<boolean> =>
      ((
        await api.sql.query(`SELECT FROM pg_locks WHERE NOT granted AND pid IN (
          SELECT l.pid FROM pg_locks l JOIN pg_database d ON d.oid = l.database WHERE d.datname = current_database())`)
      ).rowCount ?? 0) >= count;
    await api.sql.query('BEGIN; SELECT FROM audit_heads FOR UPDATE');
    const login = redeem(code, verifier);
    await eventually('the login is written, and waits for the trail', () => waiting(1));
    const removal = api.send('DELETE', `tenants/acme/role-bindings/${bound.body.id}`, { token: admin });
    await eventually('the removal waits', () => waiting(2)).finally(() => api.sql.query('COMMIT'));
    expect((await removal).status).toBe(204);
    const { token } = (await login).body;
    expect((await api.send('GET', 'tenants/acme/clusters', { token })).body.code).toBe('TOKEN_INVALID');
  });

  test('an admin role binding counts as an admin, so the platform cannot create an admin token', async () => {
    const staff = await api.token('platform', 'platform-admin');
    await api.send('POST', 'tenants', { token: staff, body: { name: 'initech' } });
    const make = (name: string): Promise<Answered> =>
      api.send('POST', 'tenants/initech/tokens', { token: staff, body: { name, role: 'admin' } });
    const { token } = (await make('first')).body;
    await bind('initech', { issuer: 'corp', group: 'owners', role: 'admin' }, token);
    expect((await api.send('DELETE', 'tenants/initech/tokens/first?keepAdmin=false', { token })).status).toBe(
      204,
    );
    expect((await make('second')).body.code).toBe('TENANT_HAS_ADMIN');
  });

  test('one login covers many clusters, each granted by its own group', async () => {
    await api.sql.query(
      `INSERT INTO clusters (id, tenant_id, name, spec, template_text, managed, created_with_talos, endpoint_host)
       SELECT gen_random_uuid(), $1, name, '{}', '', true, '1.8.2', name FROM unnest($2::text[]) name`,
      [api.tenantIds.acme, EVERYWHERE],
    );
    await api.sql.query(
      `INSERT INTO role_bindings (id, tenant_id, issuer, "group", role, clusters, created_by, created_at)
       SELECT gen_random_uuid(), tenant_id, 'corp', name, 'viewer',
              jsonb_build_array(jsonb_build_object('id', id, 'name', name)), 'test', now() FROM clusters WHERE name = ANY ($1)`,
      [EVERYWHERE],
    );
    const { code, verifier } = await logIn('frank');
    const { status, body } = await redeem(code, verifier);
    await api.sql.query(`DELETE FROM role_bindings WHERE "group" = ANY ($1)`, [EVERYWHERE]);
    await api.sql.query(`DELETE FROM clusters WHERE name = ANY ($1)`, [EVERYWHERE]);
    expect([status, body.clusters?.length]).toEqual([201, EVERYWHERE.length]);
  });

  describe('groups that have a role on single clusters', () => {
    const template = (name: string): string =>
      `kind: Cluster\nname: ${name}\nkubernetes:\n  version: v1.31.1\ntalos:\n  version: v1.8.2\n---\nkind: ControlPlane\nmanaged:\n  enabled: true\n  provider: default\n  size: xs\n`;
    const corpGroup = (group: string, role: string, clusters: readonly string[]) =>
      bind('acme', { issuer: 'corp', group, role, clusters }, admin);
    const loggedIn = async (login: string, query: Record<string, string> = {}) => {
      const { code, verifier } = await logIn(login, query);
      return (await redeem(code, verifier)).body;
    };
    const clustersOf = async (token: string): Promise<string[]> =>
      (await api.send('GET', 'tenants/acme/clusters', { token })).body.items.map(
        ({ name }: { name: string }) => name,
      );
    const pause = async (cluster: string, token: string): Promise<number> =>
      (
        await api.send('POST', `tenants/acme/clusters/${cluster}:pause`, {
          token,
          body: { reason: 'to try' },
        })
      ).status;
    let web: Answered;
    beforeAll(async () => {
      for (const name of ['shop', 'blog', 'bank']) {
        const body = { template: template(name) };
        expect((await api.send('POST', 'tenants/acme/templates:sync', { token: admin, body })).status).toBe(
          202,
        );
      }
      const vault = { template: template('vault') };
      const other = await api.token('globex', 'admin');
      await api.send('POST', 'tenants/globex/templates:sync', { token: other, body: vault });
      const shop = await corpGroup('shop', 'operator', ['shop']);
      expect([shop.status, shop.body.clusters]).toEqual([201, ['shop']]);
      web = await corpGroup('web', 'viewer', ['shop', 'blog']);
    });

    test('get access to those clusters only', async () => {
      const { token, ...login } = await loggedIn('dave');
      expect(login).toMatchObject({ role: 'operator', clusters: ['shop'] });
      expect((await api.send('GET', 'whoami', { token })).body).toMatchObject({
        name: 'corp:dave@example.com',
        role: 'cluster-operator',
        clusters: ['shop'],
      });
      expect([await clustersOf(token), await pause('shop', token), await pause('bank', token)]).toEqual([
        ['shop'],
        200,
        404,
      ]);
      expect((await api.send('GET', 'tenants/acme/tokens', { token })).status).toBe(403);
      const trail = await api.send('GET', 'tenants/acme/audit?action=login', { token: admin });
      expect(trail.body.items[0].detail).toEqual({
        role: 'operator',
        address: 'dave@example.com',
        groups: ['corp:shop'],
        clusters: ['shop'],
      });
    });

    test('combine their clusters under the role that applies to all of them', async () => {
      const { token } = await loggedIn('erin');
      expect([(await clustersOf(token)).sort(), await pause('shop', token)]).toEqual([['blog', 'shop'], 403]);
      const onShop = (await loggedIn('erin', { cluster: 'shop' })).token as string;
      expect([await clustersOf(onShop), await pause('shop', onShop)]).toEqual([['shop'], 200]);
      expect((await logIn('erin', { cluster: 'bank' })).error).toBe('LOGIN_NOT_ALLOWED');
    });

    test('can sign a browser in and out', async () => {
      const { code, verifier } = await logIn('dave');
      const { status, body, headers } = await api.send('POST', 'session', { body: { code, verifier } });
      expect([status, body.principal.role]).toEqual([201, 'cluster-operator']);
      const cookie = headers['set-cookie']?.split(';')[0] ?? '';
      const proof = { cookie, 'x-quorate-csrf': body.csrfToken as string };
      expect((await api.send('GET', 'tenants/acme/clusters/bank', { headers: proof })).status).toBe(404);
      expect((await api.send('DELETE', 'session', { headers: proof })).status).toBe(204);
    });

    test('lose a login when any binding that it depends on is deleted', async () => {
      const both = await loggedIn('erin');
      const shopAlone = await loggedIn('dave');
      const late = await logIn('erin');
      await api.send('DELETE', `tenants/acme/role-bindings/${web.body.id}`, { token: admin });
      expect((await api.send('GET', 'whoami', { token: both.token })).body.code).toBe('TOKEN_INVALID');
      expect((await redeem(late.code, late.verifier)).body.code).toBe('LOGIN_FAILED');
      expect(await clustersOf(shopAlone.token)).toEqual(['shop']);
    });

    test('get no access to a later cluster of the same name', async () => {
      await api.sql
        .query(`UPDATE role_bindings SET clusters = jsonb_set(clusters, '{0,id}', to_jsonb(gen_random_uuid()))
        WHERE "group" = 'shop'`);
      expect((await logIn('dave')).error).toBe('GRANT_CLUSTER_DELETED');
    });

    test.each([
      { name: 'the admin role', body: { role: 'admin', clusters: ['shop'] }, code: 'TOKEN_ROLE_INVALID' },
      { name: 'an unknown cluster', body: { clusters: ['nowhere'] }, code: 'CLUSTER_NOT_FOUND' },
      { name: 'a cluster of another tenant', body: { clusters: ['vault'] }, code: 'CLUSTER_NOT_FOUND' },
      { name: 'an empty cluster list', body: { clusters: [] }, code: 'REQUEST_INVALID' },
    ])('cannot be bound with $name', async ({ body, code }) => {
      const group = { issuer: 'corp', group: 'never', role: 'viewer', ...body };
      expect((await bind('acme', group, admin)).body.code).toBe(code);
    });
  });

  test.each([
    'https://evil.example/',
    'http://evil.example:80/',
    'http://127.0.0.1.evil.example/',
    'javascript:1',
  ])('refuses to redirect to %s', async (redirect) => {
    const asked = new URLSearchParams({ issuer: 'corp', redirect, state: 's', challenge: 'x'.repeat(43) });
    expect((await api.send('GET', `auth/login?${asked.toString()}`)).body.code).toBe(
      'LOGIN_REDIRECT_INVALID',
    );
  });

  describe('with the device flow', () => {
    const begin = async (wish: object = {}): Promise<Answered['body']> =>
      (await api.send('POST', 'auth/device', { body: { issuer: 'corp', ...wish } })).body;
    const ask = (code: string): Promise<Answered> =>
      api.send('POST', 'auth/device-token', { body: { code } });

    test('a code that is confirmed in a browser gives exactly one login', async () => {
      const { code, userCode, url } = await begin();
      expect((await ask(code)).body).toEqual({ login: null, slowDown: false });
      expect(await confirmDevice('bob', url, userCode)).toContain('Sign-in Success');
      const { status, body } = await ask(code);
      expect([status, body.login]).toEqual([
        200,
        expect.objectContaining({ subject: 'corp:bob@example.com', role: 'viewer', clusters: null }),
      ]);
      expect((await api.send('GET', 'whoami', { token: body.login.token })).body.tenant).toBe('acme');
      expect((await ask(code)).body.code).toBe('LOGIN_FAILED');
    });

    test('reports an identity provider that does not support it', async () => {
      expect((await begin({ issuer: 'staff' })).code).toBe('ISSUER_WITHOUT_DEVICES');
    });

    test('the user code and a modified device code cannot be redeemed', async () => {
      const { code, userCode, url } = await begin();
      await confirmDevice('bob', url, userCode);
      expect((await ask(userCode)).body.code).toBe('LOGIN_FAILED');
      expect((await ask(tampered(code))).body.code).toBe('LOGIN_FAILED');
      expect((await ask(code)).status).toBe(200);
    });

    test.each([
      { name: 'a group without a role', login: 'carol', wish: {} },
      { name: 'another tenant', login: 'bob', wish: { tenant: 'globex' } },
    ])('refuses $name', async ({ login, wish }) => {
      const { code, userCode, url } = await begin(wish);
      await confirmDevice(login, url, userCode);
      expect((await ask(code)).body.code).toBe('LOGIN_NOT_ALLOWED');
    });
  });

  test('quorate login saves a context with --browser and with --device', async () => {
    await api.app.listen(0, '127.0.0.1');
    const url = `http://127.0.0.1:${(api.app.getHttpServer().address() as AddressInfo).port}`;
    const running = terminal.run('login', url, '--browser', '--issuer', 'corp');
    let address: string | undefined;
    while (address === undefined) {
      address = /^ +(http\S+)$/m.exec(terminal.stderr)?.[1];
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
    const begun = await fetch(address, { redirect: 'manual' });
    const callback = await logInAs('bob', begun.headers.get('location') ?? '', CALLBACK);
    const page = await fetch(`${url}${pathOf(callback)}`); // follows the way back to the command
    expect(await page.text()).toContain('You are logged in');
    expect([await running, terminal.stderr]).toEqual([0, expect.stringContaining('as context acme')]);
    await terminal.run('whoami');
    expect(terminal.stdout).toContain('corp:bob@example.com');
    const elsewhere = terminal.run('login', url, '--device', '--issuer', 'corp', '--context', 'headless');
    let shown: RegExpExecArray | null = null;
    while (shown === null) {
      shown = /enter (\S+):\s+(http\S+)/.exec(terminal.stderr);
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
    await confirmDevice('bob', shown[2] ?? '', shown[1] ?? '');
    expect([await elsewhere, terminal.stderr]).toEqual([0, expect.stringContaining('as context headless')]);
  });
});
