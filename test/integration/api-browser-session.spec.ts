/** Tests browser sessions: what they allow, what ends them, and cross-site requests. */
import type { AddressInfo } from 'node:net';
import { SessionCookie } from '../../src/modules/access/session-cookie';
import { createTestApi, type Answered, type TestApi, managedTemplate } from '../support/api';
import { EventStream } from '../support/event-stream';

type Headers = Readonly<Record<string, string>>;

describe('a browser session', () => {
  let api: TestApi;
  let base: string;
  let admin: string;
  beforeAll(async () => {
    api = await createTestApi({ SIGN_IN_LINKS: 'true' });
    await api.app.listen(0, '127.0.0.1');
    base = `http://127.0.0.1:${(api.app.getHttpServer().address() as AddressInfo).port}/api/v1`;
    admin = await api.token('acme', 'admin');
    for (const name of ['demo', 'second']) {
      await api.send('POST', 'tenants/acme/templates:sync', {
        token: admin,
        body: { template: managedTemplate(name) },
      });
    }
  });
  afterAll(() => api.close());

  const signIn = (body: object, headers: Headers = {}): Promise<Answered> =>
    api.send('POST', 'session', { body, headers });
  const cookieOf = ({ headers }: Answered): string => headers['set-cookie']?.split(';')[0] ?? '';
  /** Signs in, and returns the headers that the console sends with every request. */
  async function browser(token: string): Promise<{ cookie: string; 'x-quorate-csrf': string }> {
    const answer = await signIn({ token });
    return { cookie: cookieOf(answer), 'x-quorate-csrf': answer.body.csrfToken as string };
  }
  const clusters = (headers: Headers, tenant = 'acme'): Promise<Answered> =>
    api.send('GET', `tenants/${tenant}/clusters`, { headers });
  const pause = (headers: Headers): Promise<Answered> =>
    api.send('POST', 'tenants/acme/clusters/demo:pause', { headers, body: { reason: 'to look' } });
  const end = async (statement: string): Promise<void> => {
    await api.sql.query(statement);
  };

  test('has the permissions of its token, through an HttpOnly SameSite cookie', async () => {
    const answer = await signIn({ token: admin });
    expect([answer.status, answer.body.principal]).toEqual([
      201,
      expect.objectContaining({ tenant: 'acme', role: 'admin' }),
    ]);
    expect(answer.headers['set-cookie']).toMatch(
      /^quorate-8080=qb_[\w-]{43}; Path=\/; HttpOnly; SameSite=Strict$/,
    );
    expect(answer.text).not.toContain('qb_');
    const headers = { cookie: cookieOf(answer), 'x-quorate-csrf': answer.body.csrfToken as string };
    expect((await clusters(headers)).body.items).toHaveLength(2);
    expect((await clusters(headers, 'globex')).body.code).toBe('TENANT_NOT_FOUND');
    expect((await pause(headers)).body.pause.by).toMatch(/^token:admin-/);
    expect((await api.send('GET', 'session', { headers })).body).toEqual(answer.body);
  });

  test('is not opened by the sign-in link of a secret that was rotated since', async () => {
    const body = { name: 'rotated', role: 'viewer' };
    const { token } = (await api.send('POST', 'tenants/acme/tokens', { token: admin, body })).body;
    const { url } = (await api.send('POST', 'sign-in-links', { token })).body;
    await api.send('POST', 'tenants/acme/tokens/rotated:rotate', { token: admin, body: {} });
    expect((await signIn({ code: url.split('=')[1] })).status).toBe(401);
  });

  test('uses a Secure __Host- cookie over HTTPS', () => {
    expect(new SessionCookie('https://quorate.example.com').write('x')).toBe(
      '__Host-quorate=x; Path=/; HttpOnly; SameSite=Strict; Secure',
    );
  });

  test.each<{ name: string; spoil: (mine: Headers, other: Headers) => Headers; code: string }>([
    {
      name: 'without its CSRF token',
      spoil: ({ cookie }) => ({ cookie: cookie! }),
      code: 'CSRF_TOKEN_INVALID',
    },
    {
      name: 'with the CSRF token of another session',
      spoil: (mine, other) => ({ ...mine, 'x-quorate-csrf': other['x-quorate-csrf']! }),
      code: 'CSRF_TOKEN_INVALID',
    },
    {
      name: 'from another site',
      spoil: (mine) => ({ ...mine, 'sec-fetch-site': 'cross-site' }),
      code: 'TOKEN_MISSING',
    },
    {
      name: 'from another origin of the same site',
      spoil: (mine) => ({ ...mine, 'sec-fetch-site': 'same-site' }),
      code: 'TOKEN_MISSING',
    },
    {
      name: 'with the cookie as a bearer token',
      spoil: ({ cookie }) => ({ authorization: `Bearer ${cookie!.split('=')[1]}` }),
      code: 'TOKEN_INVALID',
    },
  ])('a change $name is refused', async ({ spoil, code }) => {
    const answer = await pause(spoil(await browser(admin), await browser(admin)));
    expect(answer.body.code).toBe(code);
  });

  test('cannot be created by a cross-site request', async () => {
    const answer = await signIn({ token: admin }, { 'sec-fetch-site': 'cross-site' });
    expect([answer.body.code, answer.headers['set-cookie']]).toEqual(['CSRF_TOKEN_INVALID', undefined]);
  });

  test('gets a new cookie instead of adopting an existing one', async () => {
    const planted = await browser(await api.token('globex', 'admin'));
    const answer = await signIn({ token: admin }, { cookie: planted.cookie });
    expect(cookieOf(answer)).not.toBe(planted.cookie);
    expect((await clusters(planted)).body.code).toBe('TENANT_NOT_FOUND');
  });

  test.each([
    {
      name: 'its token is revoked',
      statement: `UPDATE api_tokens SET revoked_at = now() WHERE role = 'viewer'`,
    },
    {
      name: 'its token expires',
      statement: `UPDATE api_tokens SET expires_at = now() WHERE role = 'viewer'`,
    },
    { name: 'it expires', statement: `UPDATE browser_sessions SET expires_at = now()` },
    {
      name: 'it is idle for an hour',
      statement: `UPDATE browser_sessions SET seen_at = now() - interval '61 minutes'`,
    },
  ])('ends when $name', async ({ statement }) => {
    const headers = await browser(await api.token('acme', 'viewer'));
    expect((await clusters(headers)).status).toBe(200);
    await end(statement);
    expect((await clusters(headers)).body.code).toBe('BROWSER_SESSION_ENDED');
    expect((await api.send('GET', 'session', { headers })).status).toBe(204);
    expect((await api.send('DELETE', 'session', { headers })).status).toBe(204);
  });

  test('signs out, and its open streams end', async () => {
    const mine = await browser(admin);
    const other = await browser(admin);
    const stream = new EventStream(`${base}/tenants/acme/watch`);
    expect((await stream.open(mine)).status).toBe(200);
    await stream.until((frame) => frame.event === 'BOOKMARK');
    const answer = await api.send('DELETE', 'session', { headers: mine });
    expect([answer.status, answer.headers['set-cookie']]).toEqual([
      204,
      expect.stringContaining('Max-Age=0'),
    ]);
    await api.publish();
    const last = (await stream.until((frame) => frame.event === 'ERROR')).at(-1);
    expect([last?.data.object.code, await stream.next()]).toEqual(['BROWSER_SESSION_ENDED', undefined]);
    expect([(await clusters(mine)).status, (await clusters(other)).status]).toEqual([401, 200]);
  });

  test('inherits the cluster scope of its token', async () => {
    const body = { name: 'for-demo', role: 'viewer', clusters: ['demo'] };
    const { token } = (await api.send('POST', 'tenants/acme/tokens', { token: admin, body })).body;
    const headers = await browser(token as string);
    expect((await clusters(headers)).body.items).toEqual([expect.objectContaining({ name: 'demo' })]);
    expect((await api.send('DELETE', 'session', { headers })).status).toBe(204);
    expect((await clusters(headers)).status).toBe(401);
  });

  describe('a browser with a sign-in link', () => {
    const link = async (token: string): Promise<string> => {
      const { body } = await api.send('POST', 'sign-in-links', { token });
      expect(body.url).toMatch(/^http:\/\/127\.0\.0\.1:8080\/#sign-in=ql_[\w-]{43}$/);
      return (body.url as string).split('=')[1] ?? '';
    };

    test('signs in as its creator, once', async () => {
      const code = await link(admin);
      const answers = await Promise.all([signIn({ code }), signIn({ code }), signIn({ code })]);
      expect(answers.map(({ body }) => (body.code ?? body.principal.role) as string).sort()).toEqual([
        'SIGN_IN_LINK_INVALID',
        'SIGN_IN_LINK_INVALID',
        'admin',
      ]);
      const cookie = `quorate-8080=${await link(admin)}`;
      expect((await clusters({ cookie })).body.code).toBe('BROWSER_SESSION_ENDED');
    });

    test('inherits the cluster scope of its token', async () => {
      const body = { name: 'for-demo-by-link', role: 'viewer', clusters: ['demo'] };
      const { token } = (await api.send('POST', 'tenants/acme/tokens', { token: admin, body })).body;
      const answer = await signIn({ code: await link(token as string) });
      const { body: seen } = await clusters({ cookie: cookieOf(answer) });
      expect(seen.items).toEqual([expect.objectContaining({ name: 'demo' })]);
    });

    test.each([
      { name: 'after the link expires', statement: `UPDATE browser_sessions SET expires_at = now()` },
      {
        name: 'after the token is revoked',
        statement: `UPDATE api_tokens SET revoked_at = now() WHERE role = 'operator'`,
      },
    ])('is refused $name', async ({ statement }) => {
      const code = await link(await api.token('acme', 'operator'));
      await end(statement);
      expect((await signIn({ code })).status).toBe(401);
    });

    test('cannot create further sign-in links', async () => {
      const headers = await browser(admin);
      const answer = await api.send('POST', 'sign-in-links', { headers });
      expect(answer.body.code).toBe('SIGN_IN_LINKS_DISABLED');
    });
  });

  describe("a platform operator's browser", () => {
    let staff: string;
    let session: string;
    beforeAll(async () => {
      staff = await api.token('platform', 'platform-support');
      const body = { reason: 'etcd answers slowly', clusters: ['demo'] };
      const opened = await api.send('POST', 'tenants/acme/support-sessions', { token: staff, body });
      session = opened.body.id as string;
      expect((await signIn({ token: opened.body.token as string })).body.code).toBe('TOKEN_INVALID');
    });
    const inside = async (token = staff): Promise<Headers> => ({
      ...(await browser(token)),
      'x-quorate-support': session,
    });

    test('acts in a support session only with the support header', async () => {
      const headers = await inside();
      const { 'x-quorate-support': _none, ...asThemselves } = headers;
      expect((await clusters(headers)).body.items).toEqual([expect.objectContaining({ name: 'demo' })]);
      expect((await clusters(asThemselves)).body.code).toBe('FORBIDDEN');
      expect((await pause(headers)).body.help).toContain('quorate support elevate');
      const me = (await api.send('GET', 'session', { headers })).body.principal;
      expect(me).toMatchObject({ tenant: 'acme', support: { session, reason: 'etcd answers slowly' } });
    });

    test('is the only one that can enter its support session', async () => {
      for (const token of [await api.token('platform', 'platform-admin'), admin]) {
        expect((await clusters(await inside(token))).body.code).toBe('SUPPORT_SESSION_ENDED');
      }
    });

    test('signs out completely from inside a support session', async () => {
      const headers = await inside();
      const { 'x-quorate-support': _none, ...asThemselves } = headers;
      expect((await api.send('DELETE', 'session', { headers })).status).toBe(204);
      expect((await clusters(asThemselves)).body.code).toBe('BROWSER_SESSION_ENDED');
    });

    test('loses access and its streams when the tenant ends the support session', async () => {
      const headers = await inside();
      const stream = new EventStream(`${base}/tenants/acme/watch`);
      expect((await stream.open(headers)).status).toBe(200);
      await stream.until((frame) => frame.event === 'BOOKMARK');
      await api.send('DELETE', `tenants/acme/support-sessions/${session}`, { token: admin });
      const last = (await stream.until((frame) => frame.event === 'ERROR')).at(-1);
      expect(last?.data.object.code).toBe('SUPPORT_SESSION_ENDED');
      expect((await clusters(headers)).body.code).toBe('SUPPORT_SESSION_ENDED');
    });
  });
});
