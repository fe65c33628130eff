/** Tests that a role follows the person and not their address, and how a login ends. The test plays the identity provider. */
import { createHash } from 'node:crypto';
import type { AddressInfo } from 'node:net';
import { readConfigFile, writeConfigFile } from '../../src/cli/config/config-file';
import { personOf } from '../../src/infrastructure/oidc/person-of';
import { repeatRevocations } from '../../src/infrastructure/prisma/platform-backups/repeat-revocations';
import { TokenLookupRepository } from '../../src/modules/access/token-lookup.repository';
import { IdentityProviders } from '../../src/modules/access/identity-providers';
import { hashToken } from '../../src/platform/api-token';
import { OidcIssuers } from '../../src/platform/config/oidc-issuers';
import { FakeTerminal } from '../fakes/terminal';
import { createTestApi, managedTemplate, type Answered, type TestApi } from '../support/api';
import { followRecipe } from '../support/follow-recipe';
import { recipe } from '../support/leak-recipes';

const OIDC_ISSUERS = JSON.stringify([
  { name: 'corp', url: 'https://corp.invalid', clientId: 'quorate' },
  { name: 'mail', url: 'https://mail.invalid', clientId: 'quorate', groupsClaim: 'email' },
]);
const VERIFIER = 'v'.repeat(43);
const CHALLENGE = createHash('sha256').update(VERIFIER).digest('base64url');

let api: TestApi;
let admin: string;
let url: string;
let terminal: FakeTerminal;

beforeAll(async () => {
  api = await createTestApi({ PUBLIC_URL: 'http://quorate.test', OIDC_ISSUERS });
  admin = await api.token('acme', 'admin');
  const person = (name: string, claims: Record<string, unknown>) =>
    personOf(
      OidcIssuers.parse(OIDC_ISSUERS)
        .filter((one) => one.kind !== 'workload')
        .find((one) => one.name === name)!,
      claims,
    );
  Object.assign(api.app.get(IdentityProviders), {
    begin: async (_, { state }) => new URL(`https://issuer.invalid/?state=${state}`),
    finish: async ({ name }, query) => person(name, JSON.parse(query.get('code') ?? '')),
    beginDevice: async () => ({
      deviceCode: 'd',
      userCode: 'u',
      url: 'https://issuer.invalid',
      expiresInSeconds: 600,
      intervalSeconds: 1,
    }),
    finishDevice: async ({ name }) => person(name, verified('1', 'ida@example.com')),
  } satisfies Partial<IdentityProviders>);
  await api.app.listen(0, '127.0.0.1');
  url = `http://127.0.0.1:${(api.app.getHttpServer().address() as AddressInfo).port}`;
});
afterAll(() => api.close());
beforeEach(() => {
  terminal = new FakeTerminal();
});
afterEach(async () => {
  terminal.remove();
  await api.sql.query(
    'DELETE FROM role_bindings; DELETE FROM people; DELETE FROM api_tokens WHERE subject IS NOT NULL',
  );
});

const verified = (sub: string, email: string) => ({ sub, email, email_verified: true });
const call = (method: 'GET' | 'POST', path: string, body?: object): Promise<Answered> =>
  api.send(method, `tenants/acme/${path}`, { token: admin, body });
const add = (group: string, more: object = {}): Promise<Answered> =>
  call('POST', 'role-bindings', { issuer: 'corp', group, role: 'operator', ...more });
const members = async () => (await call('GET', 'role-bindings')).body.items;

async function signIn(claims: object, query: object = {}): Promise<URLSearchParams> {
  const asked = {
    issuer: 'corp',
    redirect: 'http://127.0.0.1:9/',
    state: 's',
    challenge: CHALLENGE,
    ...query,
  };
  const begun = await api.send('GET', `auth/login?${new URLSearchParams(asked).toString()}`);
  const state = new URL(begun.headers['location'] ?? '').searchParams.get('state') ?? '';
  const back = new URLSearchParams({ state, code: JSON.stringify(claims) });
  return new URL((await api.send('GET', `auth/callback?${back.toString()}`)).headers['location'] ?? '')
    .searchParams;
}

async function logIn(claims: object, query: object = {}) {
  const back = await signIn(claims, query);
  return back.has('error')
    ? { error: back.get('error'), reason: back.get('error_description') }
    : (await api.send('POST', 'auth/token', { body: { code: back.get('code'), verifier: VERIFIER } })).body;
}

async function invite(claims: object, role: string): Promise<Answered> {
  const invited = await call('POST', 'invitations', { name: 'guest', role });
  const login = { code: (await signIn(claims, { purpose: 'invitation' })).get('code'), verifier: VERIFIER };
  return api.send('POST', 'invitations:accept', { body: { code: invited.body.url.split('=')[1], login } });
}

/** Stores a role as an invitation of release 0.8.0 did. */
const storeRole = (name: string, tenant: 'acme' | 'globex' = 'acme', personal = true) =>
  api.sql.query(
    `INSERT INTO role_bindings (id, tenant_id, issuer, "group", personal, role, created_by, created_at)
     VALUES (gen_random_uuid(), $1, 'corp', $2, $3, 'admin', 'test', now())`,
    [api.tenantIds[tenant], `user:${name}`, personal],
  );

const createCluster = (name: string) =>
  api.sql.query(
    `INSERT INTO clusters (id, tenant_id, name, spec, template_text, managed, created_with_talos, endpoint_host)
     VALUES (gen_random_uuid(), $1, $2, '{}', '', true, '1.8.2', $2)`,
    [api.tenantIds.acme, name],
  );

const asAdmin = (...args: string[]): Promise<number> => {
  Object.assign(terminal.env, { QUORATE_ENDPOINT: url, QUORATE_TOKEN: admin, QUORATE_TENANT: 'acme' });
  return terminal.run(...args);
};

const NOT_ALLOWED = { error: 'LOGIN_NOT_ALLOWED' };

describe('a role with an end', () => {
  const eve = verified('7', 'eve@example.com');
  const whoAmI = async (token: string) => (await api.send('GET', 'whoami', { token })).body;
  const setRole = (id: string, body: object): Promise<Answered> =>
    api.send('PATCH', `tenants/acme/role-bindings/${id}`, { token: admin, body });
  const end = (): Promise<unknown> =>
    api.sql.query(`UPDATE role_bindings SET expires_at = now() - interval '1 second'`);

  test('caps a login, and an earlier end shortens it', async () => {
    expect(
      await asAdmin(
        'member',
        'add',
        'corp:user:eve@example.com',
        '--role',
        'guest',
        '--cluster',
        'pr-*',
        '--ttl',
        '2h',
      ),
    ).toBe(0);
    const [{ id, expiresAt, deletedClusters }] = await members();
    expect(deletedClusters).toEqual([]);
    const login = await logIn(eve);
    expect(login).toMatchObject({ role: 'guest', clusters: ['pr-*'], expiresAt });
    const earlier = (await setRole(id, { ttlSeconds: 600 })).body.expiresAt;
    expect(await whoAmI(login.token)).toMatchObject({ role: 'cluster-guest', expiresAt: earlier });
    expect(await asAdmin('member', 'set-role', 'corp:user:eve@example.com', 'guest', '--no-ttl')).toBe(0);
    expect(await members()).toMatchObject([{ expiresAt: null }]);
    expect(await whoAmI(login.token)).toMatchObject({ expiresAt: earlier });
  });

  test('gives no login once it has ended, leaves the access list, and can be granted again', async () => {
    await add('user:eve@example.com', { ttlSeconds: 600 });
    await end();
    expect(await logIn(eve)).toMatchObject({ ...NOT_ALLOWED, reason: expect.stringContaining('ended at') });
    expect((await call('GET', 'access')).text).not.toContain('eve@example.com');
    expect((await add('user:eve@example.com', { role: 'viewer' })).status).toBe(201);
    expect(await logIn(eve)).toMatchObject({ role: 'viewer' });
  });

  test("that ends between a login's code and its token gives no token", async () => {
    await add('user:eve@example.com', { ttlSeconds: 600 });
    const code = (await signIn(eve)).get('code');
    await end();
    expect((await api.send('POST', 'auth/token', { body: { code, verifier: VERIFIER } })).body.code).toBe(
      'LOGIN_FAILED',
    );
  });

  test("ends its admin's invitations", async () => {
    await add('user:eve@example.com', { role: 'admin', ttlSeconds: 600 });
    const { token } = await logIn(eve);
    const invited = await api.send('POST', 'tenants/acme/invitations', {
      token,
      body: { name: 'friend', role: 'admin' },
    });
    const inspect = () =>
      api.send('POST', 'invitations:inspect', { body: { code: invited.body.url.split('=')[1] } });
    expect((await inspect()).status).toBe(200);
    await end();
    expect((await inspect()).body.code).toBe('INVITATION_INVALID');
  });

  test.each(['oidc', 'token'])('comes from an invitation with the method %s', async (method) => {
    const terms = { role: 'guest', clusters: ['pr-*'], accessTtlSeconds: 600 };
    const invited = await call('POST', 'invitations', { name: `visitor-${method}`, method, ...terms });
    expect(invited.body).toMatchObject(terms);
    const login = { code: (await signIn(eve, { purpose: 'invitation' })).get('code'), verifier: VERIFIER };
    const accepted = await api.send('POST', 'invitations:accept', {
      body: { code: invited.body.url.split('=')[1], login },
    });
    const caller = await whoAmI(accepted.body.token);
    expect(caller).toMatchObject({ role: 'cluster-guest', clusters: ['pr-*'] });
    expect(Date.parse(caller.expiresAt)).toBeLessThanOrEqual(Date.now() + 600_000);
  });

  test('does not count as the last admin', async () => {
    const token = await api.token('globex', 'admin');
    const { name } = await whoAmI(token);
    const send = async (method: 'POST' | 'PATCH', path: string, body: object) =>
      (await api.send(method, `tenants/globex/${path}`, { token, body })).body;
    const { id } = await send('POST', 'role-bindings', {
      issuer: 'corp',
      group: 'temps',
      role: 'admin',
      ttlSeconds: 600,
    });
    await send('POST', 'tokens', { name: 'temp', role: 'admin', ttlSeconds: 600 });
    expect((await send('PATCH', `tokens/${name}`, { role: 'viewer' })).code).toBe('LAST_ADMIN');
    expect((await send('PATCH', `tokens/${name}`, { ttlSeconds: 600 })).code).toBe('LAST_ADMIN');
    await send('PATCH', `role-bindings/${id}`, { ttlSeconds: null });
    await logIn({ sub: 'tim', groups: ['temps'] }, { tenant: 'globex' });
    expect((await send('PATCH', `tokens/${name}`, { ttlSeconds: 600 })).expiresAt).toEqual(
      expect.any(String),
    );
    expect((await send('PATCH', `role-bindings/${id}`, { ttlSeconds: 600 })).code).toBe('LAST_ADMIN');
    await api.sql.query(`DELETE FROM api_tokens WHERE tenant_id = $1`, [api.tenantIds.globex]);
  });

  test('does not revive an expired token', async () => {
    await call('POST', 'tokens', { name: 'lapsed', role: 'viewer', ttlSeconds: 600 });
    await api.sql.query(
      `UPDATE api_tokens SET expires_at = now() - interval '1 second' WHERE name = 'lapsed'`,
    );
    const answer = await api.send('PATCH', 'tenants/acme/tokens/lapsed', {
      token: admin,
      body: { ttlSeconds: 600 },
    });
    expect(answer.body.detail).toBe('the token lapsed has expired');
  });
});

test('an invitation with limits works with the hash that release 0.9.0 stores', async () => {
  const { body } = await call('POST', 'invitations', {
    name: 'later',
    role: 'operator',
    accessTtlSeconds: 600,
  });
  const code = body.url.split('=')[1];
  const stored = await api.sql.query(`UPDATE invitations SET hash = hash || '\\x01' WHERE hash = $1`, [
    hashToken(code),
  ]);
  expect(stored.rowCount).toBe(1);
  expect((await api.send('POST', 'invitations:inspect', { body: { code } })).status).toBe(200);
});

describe('a person', () => {
  const old = 'dana.old@example.com';

  test('keeps their role and name with a new address, and the next holder of the old one gets neither', async () => {
    await invite(verified('100', old), 'admin');
    expect(await logIn(verified('100', 'dana.new@example.com'))).toMatchObject({
      role: 'admin',
      subject: `corp:${old}`,
    });
    expect(await members()).toMatchObject([
      { person: `corp:${old}`, address: 'dana.new@example.com', unbound: false },
    ]);
    expect(await logIn(verified('200', old))).toMatchObject(NOT_ALLOWED);
    expect((await add(`user:${old}`)).body).toMatchObject({
      code: 'MEMBER_AMBIGUOUS',
      detail: expect.stringContaining('dana.new@'),
    });

    await invite(verified('200', old), 'viewer');
    expect(await logIn(verified('200', old))).toMatchObject({
      role: 'viewer',
      subject: expect.stringMatching(/^corp:dana.old@example.com~\w{12}$/),
    });
    expect(await asAdmin('member', 'remove', `corp:user:${old}`)).toBe(2);
    expect(await asAdmin('member', 'remove', 'corp:user:Dana.New@example.com')).toBe(0);
    expect(await members()).toMatchObject([{ role: 'viewer' }]);
  });

  test('binds their stored roles in every tenant at the first login, which is audited and announced once', async () => {
    await storeRole('Eve@example.com');
    await storeRole('Eve@example.com', 'globex');
    await asAdmin('member', 'list');
    expect(terminal.stdout).toMatch(/corp:user:Eve@example.com +person \(unbound\)/);
    const eve = verified('1', 'eve@example.com');
    expect(await logIn(eve, { tenant: 'acme' })).toMatchObject({
      role: 'admin',
      subject: 'corp:Eve@example.com',
    });
    await logIn(eve, { tenant: 'acme' });
    expect(await logIn(verified('2', 'Eve@example.com'), { tenant: 'globex' })).toMatchObject(NOT_ALLOWED);
    const trail = await call('GET', 'audit?action=role-binding.bind&actor=user:corp:Eve@example.com');
    expect(trail.body.items).toMatchObject([{ detail: { role: 'admin', address: 'eve@example.com' } }]);
    const announced = await api.sql.query(
      `SELECT FROM events e JOIN outbox o ON o.object_id = e.id WHERE reason = 'RoleBound' AND message LIKE '%Eve@%'`,
    );
    expect(announced.rowCount).toBe(2);
  });

  test('is found in the audit log by the name that whoami shows, and so is a token', async () => {
    await add('user:gus@example.com');
    const { token } = await logIn(verified('7', 'gus@example.com'));
    const actorsOf = async (caller: string): Promise<Set<string>> => {
      const { name } = (await api.send('GET', 'whoami', { token: caller })).body;
      const { items } = (await call('GET', `audit?actor=${name}`)).body as { items: { actor: string }[] };
      return new Set(items.map(({ actor }) => actor));
    };
    expect(await actorsOf(token)).toEqual(new Set(['user:corp:gus@example.com']));
    expect(await actorsOf(admin)).toEqual(new Set([expect.stringMatching(/^token:admin-/)]));
  });

  test('binds a role that was stored for their sub, and one for their address too', async () => {
    await storeRole('u-1');
    expect(await logIn({ sub: 'U-1' })).toMatchObject(NOT_ALLOWED);
    await storeRole('fay@example.com');
    expect(await logIn(verified('u-1', 'fay@example.com'))).toMatchObject({
      subject: 'corp:fay@example.com',
    });
    expect(await members()).toMatchObject([
      { person: 'corp:fay@example.com' },
      { person: 'corp:fay@example.com' },
    ]);
  });

  test.each([
    ['a sub that looks like its address', 'gil@example.com', { sub: 'gil@example.com' }],
    [
      'its address, unverified',
      'gil@example.com',
      { sub: 'gil@example.com', email: 'gil@example.com', email_verified: false },
    ],
    ['an address that looks like its sub', 'u-1', verified('other', 'u-1')],
    ['an unreadable sub', 'unreadable~000000000000', { sub: 'two words' }],
    ['its generated name as the sub', 'unreadable~000000000000', { sub: 'unreadable~000000000000' }],
  ])('cannot take a stored role with %s', async (_, name, claims) => {
    await storeRole(name);
    expect(await logIn(claims)).toMatchObject(NOT_ALLOWED);
    expect(await members()).toMatchObject([{ unbound: true }]);
  });

  test.each([{}, { sub: '' }, { sub: 'a\0b' }])('cannot log in with the claims %j', async (claims) => {
    expect(await logIn(claims)).toMatchObject({ error: 'LOGIN_FAILED' });
  });

  test('shares no name, even with simultaneous first logins', async () => {
    await add('devs');
    const claims = [verified('1', old), verified('2', old), { sub: old }, { sub: 'a b' }, { sub: 'c d' }];
    const logins = await Promise.all(claims.map((one) => logIn({ ...one, groups: ['devs'] })));
    expect(new Set(logins.map(({ subject }) => subject.toLowerCase())).size).toBe(claims.length);
  });

  test('keeps the spelling of an earlier login', async () => {
    await add('devs');
    await logIn({ ...verified('1', 'Hal@example.com'), groups: ['devs'] });
    await api.sql.query('DELETE FROM people');
    expect((await logIn({ ...verified('1', 'hal@example.com'), groups: ['devs'] })).subject).toBe(
      'corp:Hal@example.com',
    );
  });

  test('whose group is their address keeps its role, and its Kubernetes group', async () => {
    expect((await add('jane@example.com', { issuer: 'mail' })).body).toMatchObject({
      personal: true,
      unbound: true,
    });
    expect((await logIn(verified('1', 'Jane@example.com'), { issuer: 'mail' })).role).toBe('operator');
    expect(await logIn(verified('2', 'jane@example.com'), { issuer: 'mail' })).toMatchObject(NOT_ALLOWED);
    const { token } = await logIn(verified('1', 'j.doe@example.com'), { issuer: 'mail' });
    const stored = await api.app.get(TokenLookupRepository).find(hashToken(token));
    expect(stored?.principal.groups).toEqual(['mail:Jane@example.com']);
  });
});

describe('member add for one person', () => {
  test('works with clusters and in any case, but not for a group of that name', async () => {
    await createCluster('dev');
    expect(
      await asAdmin('member', 'add', 'corp:user:bob@example.com', '--role', 'viewer', '--cluster', 'dev'),
    ).toBe(0);
    expect((await add('user:BOB@example.com')).body.code).toBe('ROLE_BINDING_EXISTS');
    expect(await logIn({ sub: 'x', groups: ['user:bob@example.com'] })).toMatchObject(NOT_ALLOWED);
    expect(await logIn(verified('1', 'Bob@example.com'))).toMatchObject({
      role: 'viewer',
      clusters: ['dev'],
    });
    expect(await members()).toMatchObject([
      { group: 'user:Bob@example.com', personal: true, unbound: false },
    ]);
  });

  test('takes a name without an address only once that person has logged in to the tenant', async () => {
    expect((await add('user:u-7')).body.code).toBe('MEMBER_AMBIGUOUS');
    await add('devs', { role: 'viewer' });
    await logIn({ sub: 'u-7', groups: ['devs'] });
    await add('user:u-7');
    expect((await logIn({ sub: 'u-7' })).role).toBe('operator');
  });

  test("refuses somebody's former address as a group too, if the issuer's groups are addresses", async () => {
    const mail = { issuer: 'mail' };
    await add('user:max@example.com', mail);
    await logIn(verified('1', 'max@example.com'), mail);
    await logIn(verified('1', 'max.new@example.com'), mail);
    await api.sql.query('DELETE FROM role_bindings');
    expect((await add('max@example.com', mail)).body.code).toBe('MEMBER_AMBIGUOUS');
  });

  test("knows a role by its holder's name, even if it was granted to another", async () => {
    await add('devs', { role: 'viewer' });
    await logIn({ sub: 'u-8', groups: ['devs'] });
    await storeRole('ned@example.com');
    await logIn(verified('u-8', 'ned@example.com'));
    expect((await add('user:u-8')).body.code).toBe('ROLE_BINDING_EXISTS');
    expect(await asAdmin('member', 'remove', 'corp:user:u-8')).toBe(0);
    expect(await members()).toMatchObject([{ group: 'devs' }]);
  });

  test("leaves a stored group's role of that name as it is", async () => {
    await storeRole('con@example.com', 'acme', false);
    expect(await logIn(verified('1', 'con@example.com'))).toMatchObject(NOT_ALLOWED);
    expect((await add('user:con@example.com')).body.help).toContain('member remove');
  });
});

test('a grant for a deleted cluster is marked, its refusals name the cause, and their remedy works', async () => {
  await createCluster('preview');
  await add('team', { clusters: ['preview'] });
  const { token } = (await call('POST', 'tokens', { name: 'ci', role: 'operator', clusters: ['preview'] }))
    .body;
  await api.sql.query(`DELETE FROM clusters WHERE name = 'preview'`);
  await createCluster('preview');

  await asAdmin('member', 'list');
  expect(terminal.stdout).toContain('preview (deleted)');
  const template = managedTemplate('preview');
  for (const [method, path, body] of [
    ['GET', 'clusters/preview', undefined],
    ['POST', 'clusters/preview/kubeconfig', {}],
    ['POST', 'templates:sync', { template }],
    ['POST', 'templates:preview', { template }],
  ] as const) {
    const refused = await api.send(method, `tenants/acme/${path}`, { token, body });
    expect([path, refused.body.detail]).toEqual([path, expect.stringContaining('was deleted')]);
  }
  const member = { sub: '1', groups: ['team'] };
  const remedy = 'member set-role corp:team operator --cluster preview';
  expect(await logIn(member)).toEqual({
    error: 'GRANT_CLUSTER_DELETED',
    reason: expect.stringContaining(remedy),
  });
  expect((await add('team', { clusters: ['preview'] })).body).toMatchObject({
    detail: expect.stringContaining('was deleted'),
    help: expect.stringContaining(remedy),
  });
  expect(await asAdmin('member', 'set-role', 'corp:team', 'operator')).toBe(3);
  expect(await asAdmin(...remedy.split(' '))).toBe(0);
  expect((await logIn(member)).clusters).toEqual(['preview']);
});

describe('the CLI', () => {
  const works = async (token: string): Promise<boolean> =>
    (await api.send('GET', 'whoami', { token })).status === 200;
  const contexts = async () => (await readConfigFile(terminal)).contexts;
  async function logInByDevice(): Promise<string> {
    expect(await terminal.run('login', url, '--device', '--issuer', 'corp')).toBe(0);
    return (await contexts()).at(-1)!.token;
  }
  beforeAll(() => createCluster('shop'));
  beforeEach(() => add('user:ida@example.com', { clusters: ['shop'] }));

  test.each([['logout'], ['context', 'delete-context', 'acme']])('ends a login with %s', async (...args) => {
    const token = await logInByDevice();
    expect(await terminal.run(...args)).toBe(0);
    expect(terminal.stderr).toContain('Ended the saved login');
    expect([await works(token), await contexts()]).toEqual([false, []]);
  });

  test('an admin ends a login by its ID in the access list', async () => {
    const token = await logInByDevice();
    expect(await works(token)).toBe(true);
    await asAdmin('access', 'list', '-o', 'wide');
    const line = terminal.stdout.split('\n').find((one) => /\blogin\b/.test(one)) ?? '';
    const [id = ''] = /login-\S+/.exec(line) ?? [];
    await followRecipe(api, recipe('Login', { ID: id }));
    expect(await works(token)).toBe(false);
  });

  test('ends the login of QUORATE_CONTEXT, and not the current one', async () => {
    const chosen = await logInByDevice();
    await terminal.run('login', url, '--device', '--issuer', 'corp', '--context', 'current');
    terminal.env['QUORATE_CONTEXT'] = 'acme';
    expect(await terminal.run('logout')).toBe(0);
    expect([await works(chosen), await contexts()]).toMatchObject([false, [{ name: 'current' }]]);
  });

  test('ends a login in a suspended tenant', async () => {
    const token = await logInByDevice();
    const operator = await api.token('platform', 'platform-admin');
    await api.send('POST', 'tenants/acme:suspend', { token: operator, body: { reason: 'unpaid' } });
    await terminal.run('logout');
    await api.send('POST', 'tenants/acme:resume', { token: operator });
    expect(await works(token)).toBe(false);
  });

  test('ends the login that a new one replaces', async () => {
    const first = await logInByDevice();
    const second = await logInByDevice();
    expect([await works(first), await works(second), (await contexts()).length]).toEqual([false, true, 1]);
  });

  test('removes a login that has already ended', async () => {
    await api.send('DELETE', 'auth/token', { token: await logInByDevice() });
    expect([await terminal.run('logout'), await contexts()]).toEqual([0, []]);
  });

  test('leaves an API token valid, and says so', async () => {
    terminal.stdin = admin;
    await terminal.run('login', url, '--token-stdin');
    expect(await terminal.run('logout')).toBe(0);
    expect(terminal.stderr).toContain('not a login, and stays valid');
    expect(await works(admin)).toBe(true);
  });

  test('keeps a login that it cannot end, unless --local is given', async () => {
    const away = {
      name: 'acme',
      endpoint: 'http://127.0.0.1:9',
      tenant: 'acme',
      token: 't',
      renewable: true,
    } as const;
    await writeConfigFile(terminal, { currentContext: 'acme', contexts: [away] });
    expect(await terminal.run('logout')).not.toBe(0);
    expect(terminal.stderr).toMatch(/the login was not ended[^]*cannot be reached/);
    await terminal.run('login', url, '--device', '--issuer', 'corp', '--context', 'acme');
    expect((await contexts()).map(({ name }) => name)).toEqual(['acme-previous', 'acme']);
    expect(await terminal.run('logout', '--context', 'acme-previous', '--local')).toBe(0);
    expect(await contexts()).toHaveLength(1);
  });
});

describe('a change of a role binding', () => {
  const DANA = { ...verified('1', 'dana@example.com'), groups: ['team', 'others'] };
  const setRole = (id: string, body: object): Promise<Answered> =>
    api.send('PATCH', `tenants/acme/role-bindings/${id}`, { token: admin, body });
  const stored = (token: string) => api.app.get(TokenLookupRepository).find(hashToken(token));
  const grantOf = async (token: string): Promise<string> => {
    const { body } = await api.send('GET', 'whoami', { token });
    return body.code ?? `${body.role} on ${body.clusters?.toSorted().join() ?? 'all'}`;
  };
  beforeAll(async () => {
    await createCluster('red');
    await createCluster('blue');
  });

  test('keeps the secret and the end of a login, and ends what refers to its former ID', async () => {
    const { id } = (await add('team')).body;
    const { token } = await logIn(DANA);
    const former = await stored(token);
    await setRole(id, { role: 'viewer', clusters: ['red'] });
    expect(await grantOf(token)).toBe('cluster-viewer on red');
    expect((await stored(token))?.expiresAt).toEqual(former?.expiresAt);
    expect(
      await api.app.get(TokenLookupRepository).findById(former!.principal.tokenId, { openedAt: 0 }),
    ).toBeUndefined();
    await setRole(id, { role: 'admin', clusters: null });
    expect(await grantOf(token)).toBe('admin on all');
  });

  test('leaves a login alone whose other binding decides its role', async () => {
    const { id } = (await add('team', { role: 'viewer', clusters: ['red'] })).body;
    await add('others', { role: 'viewer', clusters: ['blue'] });
    const { token } = await logIn(DANA);
    const former = await stored(token);
    await setRole(id, { role: 'operator' });
    expect((await stored(token))?.principal).toEqual(former?.principal);
  });

  test.each([
    ['with --cluster', true],
    ['by release 0.8.0, which did not record --cluster,', null],
  ])('does not widen a login that was made %s and ends it with its cluster', async (_, isLimited) => {
    const { id } = (await add('team', { role: 'viewer', clusters: ['red'] })).body;
    const limited = await logIn(DANA, { cluster: 'red' });
    if (isLimited === null) {
      await api.sql.query('UPDATE api_tokens SET is_limited = NULL');
    }
    const whole = await logIn(DANA);
    await setRole(id, { role: 'operator', clusters: ['red', 'blue'] });
    expect(await grantOf(limited.token)).toBe('cluster-operator on red');
    expect(await grantOf(whole.token)).toBe('cluster-operator on blue,red');
    await setRole(id, { clusters: ['blue'] });
    expect(await grantOf(limited.token)).toBe('TOKEN_INVALID');
    expect(await grantOf(whole.token)).toBe('cluster-operator on blue');
  });

  test('is repeated for a login after a database has lost it', async () => {
    const { id } = (await add('team')).body;
    const { token } = await logIn(DANA);
    const readLogin = async (): Promise<string> =>
      (await api.sql.query('SELECT to_jsonb(k)::text AS line FROM api_tokens k WHERE subject IS NOT NULL'))
        .rows[0].line;
    const former = await readLogin();
    await setRole(id, { role: 'viewer' });
    const rows = new Map([['api_tokens', [await readLogin()]]]);
    await api.sql.query('DELETE FROM api_tokens WHERE subject IS NOT NULL');
    await api.sql.query('INSERT INTO api_tokens SELECT * FROM jsonb_populate_record(NULL::api_tokens, $1)', [
      former,
    ]);
    expect(await grantOf(token)).toBe('operator on all');
    await repeatRevocations((statement, values) => api.sql.query(statement, [...values]), {
      rows,
      deleted: new Map(),
      listedAt: undefined,
    });
    expect(await grantOf(token)).toBe('viewer on all');
  });

  test('keeps a browser signed in, and its sign-out still ends the login', async () => {
    const { id } = (await add('team')).body;
    const body = { code: (await signIn(DANA)).get('code'), verifier: VERIFIER };
    const opened = await api.send('POST', 'session', { body });
    const cookie = opened.headers['set-cookie']?.split(';')[0] ?? '';
    const headers = { cookie, 'x-quorate-csrf': opened.body.csrfToken };
    await setRole(id, { role: 'viewer' });
    expect((await api.send('GET', 'whoami', { headers })).body.role).toBe('viewer');
    expect((await api.send('POST', 'auth/token', { body })).body.code).toBe('LOGIN_FAILED');
    await api.send('DELETE', 'session', { headers });
    const live = await api.sql.query(
      'SELECT FROM api_tokens WHERE subject IS NOT NULL AND revoked_at IS NULL',
    );
    expect(live.rowCount).toBe(0);
  });
});
