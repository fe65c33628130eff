/** `access list` and `access revoke`, through the API and the CLI. */
import type { AddressInfo } from 'node:net';
import { FakeTerminal } from '../fakes/terminal';
import { TenantMembers, itemsOf, type Member } from '../support/tenant-members';
import { createTestApi, managedTemplate, type Answered, type TestApi } from '../support/api';

const BOB = 'corp:bob@example.com';
type Entry = Record<string, string>;

let api: TestApi;
let operator: string;
let tenant: TenantMembers;
let ann: Member;
beforeAll(async () => {
  const issuer = {
    name: 'mail',
    url: 'http://127.0.0.1:9',
    clientId: 'quorate',
    clientSecret: 'unused',
    groupsClaim: 'email',
  };
  api = await createTestApi({ PUBLIC_URL: 'http://quorate.test', OIDC_ISSUERS: JSON.stringify([issuer]) });
  operator = await api.token('platform', 'platform-admin');
});
beforeEach(async () => {
  tenant = await TenantMembers.create(api, operator);
  ann = await tenant.join();
});
afterAll(() => api.close());

const revoke = (body: object, by = ann): Promise<Answered> => by('POST', 'access:revoke', body);
const preview = (person: string, by = ann): Promise<Answered> =>
  by('POST', 'access:revoke?dryRun=true', { person });

async function listAll(read: (query: string) => Promise<Answered>): Promise<Entry[]> {
  const entries: Entry[] = [];
  let pageToken = '';
  do {
    const { body } = await read(`?pageSize=2&pageToken=${pageToken}`);
    entries.push(...body.items);
    pageToken = body.nextPageToken;
  } while (pageToken !== '');
  return entries;
}

describe('the list', () => {
  test('has every way in, in pages, and nothing that has ended', async () => {
    await ann('POST', 'templates:sync', { template: managedTemplate('shop') });
    await ann('POST', 'templates:sync', { template: managedTemplate('gone') });
    await ann('POST', 'tokens', { name: 'ci', role: 'viewer', clusters: ['shop', 'gone'] });
    await api.sql.query(`DELETE FROM clusters WHERE name = 'gone'`);
    await tenant.logIn(BOB, await tenant.bind('devs', 'viewer'), { address: 'robert@example.com' });
    await tenant.bind('user:eve@example.com', 'viewer', { address: 'eve@example.com' });
    await tenant.invite(ann, 'dave');
    await ann('POST', 'providers', { name: 'rack' });
    await ann('POST', 'providers/rack/join-tokens', {});
    await tenant.createToken(ann, 'revoked');
    await ann('DELETE', 'tokens/revoked');
    for (const name of ['present', 'departed']) {
      const staff = await api.send('POST', 'tenants/platform/tokens', {
        token: operator,
        body: { name, role: 'platform-support' },
      });
      await tenant.as(staff.body.token)('POST', 'support-sessions', {
        reason: 'a slow cluster',
        clusters: ['shop'],
      });
    }
    await api.send('DELETE', 'tenants/platform/tokens/departed', { token: operator });
    await api.sql.query(
      `INSERT INTO api_tokens (id, tenant_id, name, role, hash, subject, expires_at)
       SELECT gen_random_uuid(), $1, 'login-' || n, 'viewer', sha256(n::text::bytea), 'corp:' || n % 50, now() - interval '1 day'
       FROM generate_series(1, 3000) n`,
      [tenant.id],
    );
    expect(await listAll((query) => ann('GET', `access${query}`))).toMatchObject([
      { kind: 'group', name: 'corp:devs', lastUsedAt: expect.any(String), holder: null },
      { kind: 'person', name: 'corp:user:eve@example.com', isUnbound: true, lastUsedAt: null },
      { kind: 'login', name: BOB, address: 'robert@example.com', expiresAt: expect.any(String) },
      { kind: 'token', name: 'ann', role: 'admin', createdBy: expect.stringMatching(/^platform:/) },
      {
        kind: 'token',
        name: 'ci',
        clusters: ['shop', 'gone'],
        deletedClusters: ['gone'],
        createdBy: 'token:ann',
      },
      { kind: 'invitation', name: 'dave', createdBy: 'token:ann' },
      { kind: 'provider-join-token', name: 'rack', createdBy: 'token:ann' },
      { kind: 'support-session', name: 'present', role: 'support-viewer', clusters: ['shop'] },
    ]);
    const ci = { name: 'ci', createdBy: 'token:ann', deletedClusters: ['gone'] };
    expect((await ann('GET', 'tokens?pageSize=2')).body.items).toMatchObject([{ name: 'ann' }, ci]);
    expect((await ann('GET', 'tokens/ci')).body).toMatchObject(ci);
  });
});

describe('a revocation', () => {
  test('ends what the preview showed, apart from what is kept, and names the rest', async () => {
    const group = await tenant.bind('admins', 'admin');
    await tenant.bind('user:bob@example.com', 'viewer', { subject: BOB });
    await tenant.bind('user:Robert@example.com', 'viewer', { address: 'Robert@example.com' });
    const bob = await tenant.logIn(BOB, group, { groups: ['corp:admins'], address: 'robert@example.com' });
    const eve = await tenant.logIn('corp:eve@example.com', group);
    const ci = await tenant.createToken(bob, 'ci');
    const spare = await tenant.createToken(bob, 'spare');
    const invited = await tenant.join(await tenant.invite(bob, 'invited'));
    const links = [await tenant.invite(bob, 'friend'), await tenant.invite(spare, 'other')];
    await bob('POST', 'providers', { name: 'rack' });
    await bob('POST', 'providers/rack/join-tokens', {});
    await bob('PUT', 'support-consent', {});
    await api.sql.query(
      `WITH token AS (INSERT INTO machine_join_tokens (id, tenant_id, labels, created_by, expires_at)
                      VALUES ($1, $1, '{}', 'token:spare', now() + interval '1 day'))
       INSERT INTO webhooks (id, tenant_id, name, format, url, host, secret_id, events, enabled, created_by)
       VALUES ($1, $1, 'feed', 'json', 'http://127.0.0.1:9/', '127.0.0.1', $1, '{}', false, 'token:spare')`,
      [tenant.id],
    );
    const request = { person: 'ROBERT@example.com', keep: ['ci'] };
    const shown = await ann('POST', 'access:revoke?dryRun=true', request);
    expect(itemsOf(shown)).toEqual([
      'end invitation friend',
      'end invitation other',
      `end login ${BOB}`,
      `end machine-join-token ${tenant.id}`,
      'end person corp:user:Robert@example.com',
      'end person corp:user:bob@example.com',
      'end provider-join-token rack',
      'end token spare',
      'keep token ci',
    ]);
    expect(shown.body.tenants[0].remaining.map(({ kind }: Entry) => kind).join(' ')).toBe(
      'group known-secret granted-role webhook support-consent joined break-glass in-cluster',
    );
    expect(await tenant.working({ bob, spare })).toEqual(['bob', 'spare']);

    expect(itemsOf(await revoke(request))).toEqual(itemsOf(shown));
    expect(await tenant.working({ bob, spare, ci, eve, invited })).toEqual(['ci', 'eve', 'invited']);
    for (const link of links) {
      expect((await tenant.accept(link)).status).toBe(404);
    }
    expect(itemsOf(await revoke(request))).toEqual(['keep token ci']);
    expect((await ann('GET', 'audit?action=access.revoke')).body.items).toMatchObject([
      { actor: 'token:ann', detail: { person: `user:${BOB}`, kept: ['token/ci'] } },
    ]);
  });

  test('ends the person although they created something after the preview, and reports that', async () => {
    const bob = await tenant.createToken(ann, 'bob');
    const previewed = (await preview('bob')).body.tenants[0].items.map(
      ({ entry }: { entry: Entry }) => entry['key'],
    );
    const late = await tenant.createToken(bob, 'late');
    await tenant.invite(bob, 'friend');
    expect(itemsOf(await revoke({ person: 'bob', previewed }))).toEqual([
      'end invitation friend',
      'end token bob',
      'unseen token late',
    ]);
    expect(await tenant.working({ bob, late })).toEqual(['late']);
  });

  test("leaves an invitation's token to its holder, and says who has rotated it", async () => {
    const bob = await tenant.createToken(ann, 'bob');
    await bob('POST', 'tokens/ann:rotate', { keepFormerSeconds: 600 });
    const done = await revoke({ person: 'bob' });
    expect(itemsOf(done)).toEqual(['end token bob']);
    expect(done.body.tenants[0].remaining[0].text).toContain('quorate token rotate ann');
  });

  test('changes nothing if a kept name is wrong, or is their own token', async () => {
    const bob = await tenant.createToken(ann, 'bob');
    const ci = await tenant.createToken(bob, 'ci');
    for (const name of ['cl', 'bob']) {
      expect((await revoke({ person: 'bob', keep: [name] })).body).toMatchObject({
        code: 'CANNOT_KEEP',
        detail: `${name} cannot be kept; these can: ci`,
      });
    }
    expect(await tenant.working({ bob, ci })).toEqual(['bob', 'ci']);
  });

  test('can be repeated for a person of whom nothing is left', async () => {
    await tenant.bind('user:eve@example.com', 'viewer', { address: 'eve@example.com' });
    expect(itemsOf(await revoke({ person: 'eve@example.com' }))).toEqual([
      'end person corp:user:eve@example.com',
    ]);
    expect(itemsOf(await revoke({ person: 'eve@example.com' }))).toEqual([]);
    expect((await revoke({ person: 'eva@example.com' })).body.code).toBe('PERSON_NOT_FOUND');
  });

  test('finds the tokens of a person whose logins were deleted, under each spelling of the address', async () => {
    const group = await tenant.bind('admins', 'admin');
    await tenant.createToken(await tenant.logIn('corp:Bob@example.com', group), 'old');
    await tenant.createToken(await tenant.logIn(BOB, group), 'new');
    await api.sql.query('DELETE FROM api_tokens WHERE tenant_id = $1 AND subject IS NOT NULL', [tenant.id]);
    expect(itemsOf(await revoke({ person: `user:${BOB}` }))).toEqual(['end token new', 'end token old']);
  });

  test("ends the role of an address where the issuer's groups are addresses", async () => {
    await ann('POST', 'role-bindings', { issuer: 'mail', group: 'Jane@example.com', role: 'viewer' });
    expect(itemsOf(await revoke({ person: 'jane@example.com' }))).toEqual([
      'end person mail:Jane@example.com',
    ]);
    expect((await ann('GET', 'role-bindings')).body.items).toEqual([]);
  });

  test('works during a suspension', async () => {
    const bob = await tenant.createToken(ann, 'bob');
    await api.send('POST', `tenants/${tenant.name}:suspend`, {
      token: operator,
      body: { reason: 'unpaid invoices' },
    });
    await revoke({ person: 'bob' });
    expect(await tenant.working({ ann, bob })).toEqual(['ann']);
  });

  test("warns of the end of one's own access and of the last admin", async () => {
    const bob = await tenant.createToken(ann, 'bob');
    expect((await preview('bob')).body.tenants).toMatchObject([{ endsCaller: false, endsLastAdmin: false }]);
    expect((await preview('ann', bob)).body.tenants).toMatchObject([
      { endsCaller: true, endsLastAdmin: true },
    ]);
  });
});

test('the last admin role stays, even beside an admin token that expires', async () => {
  const binding = await ann('POST', 'role-bindings', { issuer: 'mail', group: 'admins', role: 'admin' });
  const { body } = await ann('POST', 'tokens', { name: 'brief', role: 'admin', ttlSeconds: 3600 });
  const remove = (path: string): Promise<Answered> =>
    api.send('DELETE', `tenants/${tenant.name}/${path}`, { token: body.token });
  await tenant.logIn('mail:ada', binding.body.id);
  expect((await remove('tokens/ann')).status).toBe(204);
  expect((await remove(`role-bindings/${binding.body.id}`)).body).toMatchObject({
    code: 'LAST_ADMIN',
    detail: expect.stringContaining('once the other admins expire'),
  });
  expect((await remove(`role-bindings/${binding.body.id}?keepAdmin=false`)).status).toBe(204);
});

describe('the CLI', () => {
  const terminal = new FakeTerminal();
  let bob: Member;
  let ci: Member;
  beforeAll(() => api.app.listen(0, '127.0.0.1'));
  beforeEach(async () => {
    const { port } = api.app.getHttpServer().address() as AddressInfo;
    Object.assign(terminal.env, { QUORATE_ENDPOINT: `http://127.0.0.1:${port}`, QUORATE_TOKEN: ann.token });
    Object.assign(terminal, { stdinIsTty: false, stderrIsTty: false });
    bob = await tenant.createToken(ann, 'bob');
    ci = await tenant.createToken(bob, 'ci');
  });
  afterEach(() => jest.restoreAllMocks());
  afterAll(() => terminal.remove());

  test('token revoke prints the command that ends the created tokens', async () => {
    expect(await terminal.run('token', 'revoke', 'bob')).toBe(0);
    const [, command = ''] = /To end them too: quorate (.*)/.exec(terminal.stderr) ?? [];
    expect(await tenant.working({ bob, ci })).toEqual(['ci']);
    expect(await terminal.run(...command.split(' '), '--yes')).toBe(0);
    expect(await tenant.working({ ci })).toEqual([]);
  });

  test("token revoke ends the last admin only with the tenant's name", async () => {
    expect([
      await terminal.run('token', 'revoke', 'ci'),
      await terminal.run('token', 'revoke', 'bob'),
    ]).toEqual([0, 0]);
    expect(await terminal.run('token', 'revoke', 'ann')).toBe(2);
    expect(terminal.stderr).toContain(`--confirm ${tenant.name}`);
    Object.assign(terminal, { stdinIsTty: true, stderrIsTty: true, answers: ['yes'] });
    expect(await terminal.run('token', 'revoke', 'ann')).toBe(1);
    expect(terminal.stderr).toContain(`this would leave ${tenant.name} without an admin`);
    expect(await tenant.working({ ann })).toEqual(['ann']);
    expect(await terminal.run('token', 'revoke', 'ann', '--confirm', tenant.name)).toBe(0);
    expect(await tenant.working({ ann })).toEqual([]);
  });

  test('a script gets the preview, and needs --yes', async () => {
    expect(await terminal.run('access', 'list')).toBe(0);
    expect(terminal.stdout).toMatch(/token +ci +admin +all +token:bob/);
    expect(await terminal.run('access', 'revoke', 'bob')).toBe(2);
    expect(terminal.stderr).toMatch(/ends +token +ci[^]*--yes/);
    expect(await terminal.run('access', 'revoke', 'bob', '--dry-run', '--yes')).toBe(0);
    expect(await tenant.working({ bob, ci })).toEqual(['bob', 'ci']);
    expect(await terminal.run('access', 'revoke', 'bob', '--keep', 'ci', '--yes')).toBe(0);
    expect(await tenant.working({ bob, ci })).toEqual(['ci']);
  });

  test('a terminal is asked, and told what changed meanwhile', async () => {
    Object.assign(terminal, { stdinIsTty: true, stderrIsTty: true, answers: ['no'] });
    expect(await terminal.run('access', 'revoke', 'bob')).toBe(1);
    expect(await tenant.working({ bob, ci })).toEqual(['bob', 'ci']);
    jest.spyOn(terminal, 'ask').mockImplementation(() => tenant.createToken(bob, 'late').then(() => 'yes'));
    expect(await terminal.run('access', 'revoke', 'bob')).toBe(5);
    expect(terminal.stdout).toMatch(/new, not ended +token +late/);
    expect(await tenant.working({ bob, ci })).toEqual([]);
  });

  test('a platform admin lists and removes a person in all tenants', async () => {
    const other = await TenantMembers.create(api, operator);
    const zoe = 'corp:zoe@example.com';
    const here = await tenant.logIn(zoe, await tenant.bind('devs', 'viewer'));
    await other.bind('user:Zoe@example.com', 'viewer', { address: 'Zoe@example.com' });
    terminal.env['QUORATE_TOKEN'] = operator;
    const listed = async (): Promise<string[]> => {
      const entries = await listAll((query) => api.send('GET', `access${query}`, { token: operator }));
      return entries.filter(({ name }) => /zoe/i.test(name ?? '')).map((entry) => entry['tenant'] ?? '');
    };
    expect(await listed()).toEqual([tenant.name, other.name].sort());
    expect(await terminal.run('access', 'revoke', 'zoe@example.com', '--all-tenants', '--yes')).toBe(0);
    expect(await tenant.working({ here })).toEqual([]);
    expect(await terminal.run('access', 'list', '--all-tenants')).toBe(0);
    expect([terminal.stdout.includes(tenant.name), /zoe/i.test(terminal.stdout)]).toEqual([true, false]);
    await other.join();
    expect(await terminal.run('access', 'revoke', 'ann', '--all-tenants', '--yes')).toBe(5);
    expect(terminal.stderr).toContain('ann could mean token:ann (in ');
  });
});
