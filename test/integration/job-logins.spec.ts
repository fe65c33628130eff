/** CI jobs log in with tokens from a local issuer, through the API and the CLI, on two replicas. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { issuerChecks } from '../../src/app/admin/check-issuers';
import { Config } from '../../src/platform/config/config';
import { OidcIssuers } from '../../src/platform/config/oidc-issuers';
import { Lifecycle } from '../../src/platform/lifecycle/lifecycle';
import { FakeTerminal } from '../fakes/terminal';
import { WorkloadIssuer } from '../fakes/workload-issuer';
import { createTestApi, managedTemplate, send, startApi, type Answered, type TestApi } from '../support/api';
import { freePort } from '../support/free-port';

const MAIN = 'repo:acme@65/clusters@74:ref:refs/heads/main';
const GITLAB = 'project_path:acme/clusters:ref_type:branch:ref:main';
const KEY = 'k'.repeat(43);
const MINUTE_MS = 60_000;

let api: TestApi;
let replica: NestFastifyApplication;
let issuer: WorkloadIssuer;
let endpoint: string;
let admin: string;
const terminals: FakeTerminal[] = [];

const addMember = (group: string, role = 'operator', name = 'ci'): Promise<Answered> =>
  api.send('POST', 'tenants/acme/role-bindings', { token: admin, body: { issuer: name, group, role } });
const tokenWith = (claims: object = {}): string => issuer.token({ sub: MAIN, aud: endpoint, ...claims });
const exchange = (token: string, more: object = {}, app = api.app): Promise<Answered> =>
  send(app, 'POST', 'auth/job-login', { body: { token, tenant: 'acme', ...more } });
const countLogins = async (): Promise<number> =>
  (await api.sql.query('SELECT FROM api_tokens WHERE subject IS NOT NULL')).rowCount ?? 0;

/** A command line of the job. Those with the same variables are of one job. */
function shellWith(variables: object, lateMs = 0): FakeTerminal {
  const terminal = new FakeTerminal();
  terminals.push(terminal);
  const XDG_CACHE_HOME = path.join(terminals[0]!.cwd, 'cache');
  terminal.env = {
    ...terminal.env,
    XDG_CACHE_HOME,
    QUORATE_ENDPOINT: endpoint,
    QUORATE_TENANT: 'acme',
    ...variables,
  };
  terminal.now = () => Date.now() + lateMs;
  return terminal;
}

beforeAll(async () => {
  issuer = await WorkloadIssuer.start();
  const port = await freePort();
  endpoint = `http://127.0.0.1:${port}`;
  const corp = { name: 'corp', url: `${issuer.url}/people`, clientId: 'quorate' };
  const issuers = [corp, issuer.entry('ci', endpoint), issuer.entry('ops', endpoint, 'platform')];
  const settings = { OIDC_ISSUERS: JSON.stringify(issuers) };
  api = await createTestApi(settings);
  replica = await startApi(api.database, settings);
  await api.app.listen(port, '127.0.0.1');
  admin = await api.token('acme', 'admin');
  await addMember(MAIN);
  await addMember(GITLAB);
});

afterAll(async () => {
  terminals.forEach((terminal) => terminal.remove());
  await replica.get(Lifecycle).stop();
  await replica.close();
  await Promise.all([api.close(), issuer.stop()]);
});

describe('the exchange', () => {
  test("a token gives a login of an hour with the member's role, and the audit log names the run", async () => {
    const { body } = await exchange(tokenWith({ run_id: '99' }));
    expect(body).toMatchObject({ subject: `ci:${MAIN}`, role: 'operator' });
    expect(Math.ceil((Date.parse(body.expiresAt) - Date.now()) / (10 * MINUTE_MS))).toBe(6);
    const { rows } = await api.sql.query(`SELECT actor, detail FROM audit_events WHERE action = 'login'`);
    expect(rows).toMatchObject([{ actor: `user:ci:${MAIN}`, detail: { job: { run_id: '99' } } }]);
  });

  test('of six requests with one token on two replicas, one gets a login', async () => {
    const token = tokenWith();
    const answers = await Promise.all(
      [api.app, replica].flatMap((app) => [1, 2, 3].map(() => exchange(token, {}, app))),
    );
    expect(answers.map(({ body }) => body.code ?? 'login').sort()).toEqual([
      ...Array<string>(5).fill('JOB_TOKEN_USED'),
      'login',
    ]);
  });

  test('a spent token is refused with another spelling of its signature, and in another tenant', async () => {
    const token = tokenWith();
    const body = { issuer: 'ci', group: MAIN, role: 'viewer' };
    await api.send('POST', 'tenants/globex/role-bindings', {
      token: await api.token('globex', 'admin'),
      body,
    });
    await exchange(token, { key: KEY });
    // The last character of an RSA signature has four bits to spare.
    const respelled = token.slice(0, -1) + String.fromCharCode(token.charCodeAt(token.length - 1) + 1);
    expect((await exchange(respelled)).status).toBe(401);
    expect((await exchange(token, { tenant: 'globex', key: KEY })).body.code).toBe('JOB_TOKEN_USED');
  });

  test('a request with the same key gets the same login, until that login is ended', async () => {
    const token = tokenWith();
    const key = 'a'.repeat(43);
    const first = await exchange(token, { key });
    expect((await exchange(token, { key }, replica)).body).toEqual(first.body);
    await api.send('DELETE', 'auth/token', { token: first.body.token });
    expect((await exchange(token, { key })).body.code).toBe('JOB_TOKEN_USED');
  });

  test("a renewal does not outlast the member's role", async () => {
    const body = { issuer: 'ci', group: 'temp', role: 'viewer', ttlSeconds: 600 };
    const member = await api.send('POST', 'tenants/acme/role-bindings', { token: admin, body });
    await exchange(tokenWith({ sub: 'temp' }), { key: KEY });
    expect((await exchange(tokenWith({ sub: 'temp' }), { key: KEY })).body.expiresAt).toBe(
      member.body.expiresAt,
    );
  });

  test.each<[string, object, string]>([
    [
      "GitHub's default audience",
      { aud: 'https://github.com/acme' },
      'is for the audience https://github.com/acme',
    ],
    ['no audience', { aud: undefined }, 'is for the audience null'],
    ['an expiry in the past', { exp: 1000 }, 'has expired'],
    ['no expiry', { exp: undefined }, 'has no valid "exp" claim'],
    ['a start in the future', { nbf: 2 ** 40 }, 'is not valid yet'],
    ['no subject', { sub: undefined }, 'has no valid "sub" claim'],
    ['a subject with a control character', { sub: 'a\0b' }, 'has no valid "sub" claim'],
    ['no issuer', { iss: undefined }, 'no workload issuer'],
  ])('a token with %s is refused', async (_, claims, reason) => {
    const { body } = await exchange(tokenWith(claims));
    expect(body).toMatchObject({ code: 'JOB_TOKEN_INVALID', detail: expect.stringContaining(reason) });
  });

  test('changed claims, a missing signature and other text are refused', async () => {
    const [header, , signature] = tokenWith({ sub: 'other' }).split('.');
    const [, claims] = tokenWith().split('.');
    const none = Buffer.from('{"alg":"none"}').toString('base64url');
    for (const token of [`${header}.${claims}.${signature}`, `${none}.${claims}.`, `x.${claims}.x`, 'text']) {
      expect((await exchange(token)).body.code).toBe('JOB_TOKEN_INVALID');
    }
  });

  test('only the exact subject has the role, and a refusal spends no token', async () => {
    for (const sub of [`${MAIN}2`, MAIN.toUpperCase(), MAIN.slice(0, -1)]) {
      const { body } = await exchange(tokenWith({ sub, groups: [MAIN] }));
      expect(body).toMatchObject({ code: 'JOB_NOT_ALLOWED', detail: `ci:${sub} has no role in tenant acme` });
    }
    const token = tokenWith();
    for (const tenant of ['nobody', 'platform']) {
      expect((await exchange(token, { tenant })).body.code).toBe('JOB_NOT_ALLOWED');
    }
    expect((await exchange(token)).status).toBe(201);
    expect((await addMember('repo:acme/*')).body.code).toBe('SUBJECT_NOT_EXACT');
  });

  test("removing the member ends the job's login", async () => {
    const member = await addMember('user:bob@example.com');
    expect(member.body.personal).toBe(false);
    const { token } = (await exchange(tokenWith({ sub: 'user:bob@example.com' }))).body;
    expect((await api.send('GET', 'whoami', { token })).status).toBe(200);
    await api.send('DELETE', `tenants/acme/role-bindings/${member.body.id}`, { token: admin });
    expect((await api.send('GET', 'whoami', { token })).status).toBe(401);
  });
});

describe('the two kinds of issuer', () => {
  test("people cannot log in at a workload issuer, nor jobs with a people's token", async () => {
    expect((await api.send('GET', 'auth/issuers')).body.items).toEqual([{ name: 'corp', realm: 'tenants' }]);
    const query = `issuer=ci&redirect=http://127.0.0.1:1/&state=s&challenge=${KEY}`;
    expect((await api.send('GET', `auth/login?${query}`)).body.code).toBe('ISSUER_NOT_FOUND');
    expect((await api.send('POST', 'auth/device', { body: { issuer: 'ci' } })).body.code).toBe(
      'ISSUER_NOT_FOUND',
    );
    await addMember(MAIN, 'admin', 'corp');
    const { body } = await exchange(tokenWith({ iss: `${issuer.url}/people`, aud: 'quorate' }));
    expect(body.detail).toContain('no workload issuer');
    expect((await addMember(MAIN, 'admin', 'ops')).body.code).toBe('ISSUER_NOT_FOUND');
  });

  test("a workload issuer needs an audience, takes no field of a people's issuer, and has one name in a realm", () => {
    const entry = issuer.entry('ci', endpoint);
    const lists = [
      [{ ...entry, audience: undefined }],
      [{ ...entry, clientId: 'a' }],
      [entry, { ...entry, name: 'b' }],
    ];
    expect(
      lists.map((list) => OidcIssuers.safeParse(JSON.stringify(list)).error?.issues[0]?.message),
    ).toEqual([
      expect.stringContaining('is required for a workload issuer'),
      expect.stringContaining('clientId'),
      expect.stringContaining('once in a realm'),
    ]);
  });

  test("doctor reads a workload issuer's keys, and fails without its metadata", async () => {
    const { values } = api.app.get(Config);
    const lost = { ...issuer.entry('lost', endpoint), url: `${issuer.url}/lost` };
    const OIDC_ISSUERS = OidcIssuers.parse(JSON.stringify([issuer.entry('ci', endpoint), lost]));
    const results = await Promise.allSettled(
      issuerChecks({ ...values, OIDC_ISSUERS }).map(({ run }) => run()),
    );
    expect(results).toMatchObject([{ status: 'fulfilled' }, { reason: { code: 'ISSUER_UNAVAILABLE' } }]);
  });
});

describe('the CLI', () => {
  test.each([
    ['gitlab', () => issuer.gitlabJob(GITLAB, endpoint)],
    ['github', () => issuer.githubJob(MAIN)],
  ])('commands of a job on %s share one login, at the same time and later', async (name, startJob) => {
    const job = startJob();
    const before = await countLogins();
    const codes = await Promise.all([1, 2, 3, 4].map(() => shellWith(job).run('cluster', 'list')));
    const later = shellWith(job);
    writeFileSync(path.join(later.cwd, 'a.yaml'), managedTemplate(name));
    codes.push(await later.run('template', 'sync', '-f', 'a.yaml'), await later.run('cluster', 'get', name));
    expect(codes).toEqual([0, 0, 0, 0, 0, 0]);
    expect(await countLogins()).toBe(before + 1);
  });

  test('the saved logins are encrypted, and a runner without the folder cannot use the token again', async () => {
    const job = issuer.gitlabJob(GITLAB, endpoint);
    const first = shellWith(job);
    await first.run('whoami');
    const root = path.join(first.env['XDG_CACHE_HOME']!, 'quorate/jobs');
    const saved = readdirSync(root).map((name) => readFileSync(path.join(root, name, 'login'), 'latin1'));
    expect(saved.join()).not.toContain('"token"');
    const other = shellWith({ ...job, XDG_CACHE_HOME: path.join(first.cwd, 'other') });
    expect([await other.run('whoami'), other.stderr]).toEqual([3, expect.stringContaining('JOB_TOKEN_USED')]);
  });

  test('near its end, a login is renewed on GitHub; after its end, a job on GitLab is told why it fails', async () => {
    const github = issuer.githubJob(MAIN);
    const gitlab = issuer.gitlabJob(GITLAB, endpoint);
    await Promise.all([shellWith(github).run('whoami'), shellWith(gitlab).run('whoami')]);
    const before = await countLogins();
    expect(await shellWith(gitlab, 55 * MINUTE_MS).run('whoami')).toBe(0);
    expect(await countLogins()).toBe(before);
    expect(await shellWith(github, 55 * MINUTE_MS).run('whoami')).toBe(0);
    expect(await countLogins()).toBe(before);
    const late = shellWith(gitlab, 61 * MINUTE_MS);
    expect([await late.run('whoami'), late.stderr]).toEqual([3, expect.stringContaining('login ended')]);
  });

  test('on GitHub, a command after 15 minutes extends the same login, and replaces one that has ended', async () => {
    const job = issuer.githubJob(MAIN);
    const newest = async (): Promise<{ id: string; expires_at: Date }> =>
      (await api.sql.query('SELECT id, expires_at FROM api_tokens ORDER BY created_at DESC LIMIT 1')).rows[0];
    await shellWith(job).run('whoami');
    const first = await newest();
    expect(await shellWith(job, 15 * MINUTE_MS).run('whoami')).toBe(0);
    const renewed = await newest();
    expect([renewed.id, renewed.expires_at > first.expires_at]).toEqual([first.id, true]);

    await api.sql.query('UPDATE api_tokens SET revoked_at = now() WHERE id = $1', [first.id]);
    const early = shellWith(job);
    expect([await early.run('whoami'), early.stderr]).toEqual([
      3,
      expect.stringContaining("The job's login has ended"),
    ]);
    expect(await shellWith(job, 15 * MINUTE_MS).run('whoami')).toBe(0);
    expect((await newest()).id).not.toBe(first.id);
  });

  test('while GitHub gives no token, a login stays in use until its last ten minutes', async () => {
    const job = issuer.githubJob(MAIN);
    await shellWith(job).run('whoami');
    const broken = { ...job, ACTIONS_ID_TOKEN_REQUEST_URL: `${endpoint}/api/v1/none` };
    expect(await shellWith(broken, 15 * MINUTE_MS).run('whoami')).toBe(0);
    expect(await shellWith(broken, 55 * MINUTE_MS).run('whoami')).toBe(1);
  });

  test('a job of the platform creates a tenant and its first token with one token', async () => {
    const token = await api.token('platform', 'platform-admin');
    const body = { issuer: 'ops', group: GITLAB, role: 'platform-admin' };
    await api.send('POST', 'tenants/platform/role-bindings', { token, body });
    const shell = shellWith({ ...issuer.gitlabJob(GITLAB, endpoint), QUORATE_TENANT: 'platform' });
    expect(await shell.run('tenant', 'create', 'initech')).toBe(0);
    expect(await shell.run('token', 'create', 'first', '--role', 'admin', '--tenant', 'initech')).toBe(0);
  });

  test.each([
    [{ QUORATE_ID_TOKEN: 'github' }, 'id-token: write'],
    [{ QUORATE_ID_TOKEN: 'qt_secret' }, 'an API token belongs in QUORATE_TOKEN'],
    [{ QUORATE_ID_TOKEN: 'a.b.c', QUORATE_TENANT: '' }, 'set QUORATE_TENANT'],
    [{ QUORATE_ID_TOKEN: 'a.b.c', XDG_CACHE_HOME: __filename }, 'set XDG_CACHE_HOME'],
  ])('wrong settings get advice (%#)', async (variables, advice) => {
    const shell = shellWith(variables);
    expect(await shell.run('whoami')).not.toBe(0);
    expect(shell.stderr).toContain(advice);
  });
});

describe("a new tenant's first members", () => {
  const member = { issuer: 'ci', group: MAIN, role: 'admin' };
  const create = async (body: object, headers = {}, token?: string): Promise<Answered> =>
    api.send('POST', 'tenants', {
      token: token ?? (await api.token('platform', 'platform-admin')),
      body,
      headers,
    });
  const membersOf = async (name: string): Promise<unknown[]> =>
    (
      await api.sql.query(
        'SELECT "group" FROM role_bindings b JOIN tenants t ON t.id = tenant_id WHERE t.name = $1',
        [name],
      )
    ).rows;

  test('the CLI grants them with their terms, an admin among them needs no invitation, and the audit log has them', async () => {
    const shell = shellWith({ QUORATE_TOKEN: await api.token('platform', 'platform-admin') });
    const members = [
      `ci:${MAIN}=admin`,
      'corp:cn=qa,ou=x=operator,cluster=pr-*,ttl=1d,preview',
      'corp:user:bob@example.com=guest',
    ];
    const args = members.flatMap((one) => ['--member', one]);
    expect(await shell.run('tenant', 'create', 'shop', ...args, '-o', 'json')).toBe(0);
    expect(JSON.parse(shell.stdout).invitation).toBeNull();
    const { token } = (await exchange(tokenWith(), { tenant: 'shop' })).body;
    expect((await api.send('GET', 'tenants/shop/role-bindings', { token })).body.items).toMatchObject([
      { group: MAIN, role: 'admin', preview: false, expiresAt: null },
      { group: 'cn=qa,ou=x', clusters: ['pr-*'], preview: true, expiresAt: expect.any(String) },
      { role: 'guest', personal: true, unbound: true },
    ]);
    const { text } = await api.send('GET', 'tenants/shop/audit', { token });
    expect(text.match(/role-binding\.create/g)).toHaveLength(3);
  });

  test('no request adds one to a tenant that exists or was deleted, not even a repeated one', async () => {
    const token = await api.token('platform', 'platform-admin');
    const key = { 'idempotency-key': 'first-members' };
    const body = { name: 'blog', members: [{ ...member, role: 'viewer' }] };
    const later = { name: 'blog', members: [{ ...member, group: 'later' }] };
    const first = await create(body, key, token);
    expect(first.body.invitation).toMatchObject({ role: 'admin' });
    expect((await create(body, key, token)).body).toEqual(first.body);
    expect((await create(later, key, token)).status).toBeGreaterThanOrEqual(400);
    expect((await create(later)).body.code).toBe('TENANT_NAME_TAKEN');
    expect(
      (await api.send('PATCH', 'tenants/blog', { token, body: { members: later.members } })).status,
    ).toBe(422);
    expect(await membersOf('blog')).toEqual([{ group: MAIN }]);
    await api.send('DELETE', 'tenants/blog', { token });
    await create(body, key, token);
    expect((await create(later)).body.code).toBe('TENANT_NAME_TAKEN');
    expect(await membersOf('blog')).toEqual([]);
  });

  test.each([
    ['ISSUER_NOT_FOUND', { issuer: 'ops' }],
    ['TOKEN_ROLE_INVALID', { role: 'platform-admin' }],
    ['CLUSTER_NOT_FOUND', { role: 'viewer', clusters: ['prod'] }],
    ['SUBJECT_NOT_EXACT', { group: 'repo:*' }],
    ['REQUEST_INVALID', { issuer: 'corp', group: 'leads ' }],
    ['MEMBER_AMBIGUOUS', { issuer: 'corp', group: 'user:bob' }],
    ['ROLE_BINDING_EXISTS', { group: MAIN }],
  ])('a member that is refused with %s leaves the name free', async (code, wrong) => {
    const members = [member, { ...member, group: 'second', ...wrong }];
    expect((await create({ name: 'wiki', members })).body.code).toBe(code);
    expect((await api.sql.query(`SELECT FROM tenants WHERE name = 'wiki'`)).rowCount).toBe(0);
  });
});
