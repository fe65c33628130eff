/** What ends, and what is listed, when one token, login or role is revoked or demoted. */
import { TenantMembers, type Member } from '../support/tenant-members';
import { createTestApi, type Answered, type TestApi } from '../support/api';
import { countStatements } from '../support/count-statements';

const LISTED = { prefer: 'return=representation' };
const BOB = 'corp:bob@example.com';

let api: TestApi;
let operator: string;
let tenant: TenantMembers;
let ann: Member;
beforeAll(async () => {
  api = await createTestApi();
  operator = await api.token('platform', 'platform-admin');
});
beforeEach(async () => {
  tenant = await TenantMembers.create(api, operator);
  ann = await tenant.join();
});
afterAll(() => api.close());

const states = async (): Promise<Record<string, string>> =>
  Object.fromEntries(
    (await ann('GET', 'invitations')).body.items.map(({ name, state }: Record<string, string>) => [
      name,
      state,
    ]),
  );
const createdIn = ({ body }: Answered): string[] =>
  body.created.flatMap(({ items }: { items: Record<string, string>[] }) =>
    items.map(({ kind, id }) => (kind === 'token' ? id : kind)),
  );
const loginName = async (): Promise<string> =>
  (await ann('GET', 'access')).body.items.find(({ kind }: { kind: string }) => kind === 'login').id;

describe("a token's invitations", () => {
  test.each([
    ['is revoked', 'DELETE', 'tokens/bob', undefined],
    ['is demoted', 'PATCH', 'tokens/bob', { role: 'operator' }],
    ['is reissued with a lower role', 'POST', 'tokens/bob:reissue', { role: 'viewer' }],
  ] as const)('end when it %s, and others stay', async (_, method, path, body) => {
    const link = await tenant.invite(await tenant.createToken(ann, 'bob'), 'friend');
    await tenant.invite(ann, 'other');
    await ann(method, path, body);
    await ann('PATCH', 'tokens/bob', { role: 'admin' });
    expect(await states()).toMatchObject({ friend: 'Revoked', other: 'Open' });
    expect((await tenant.accept(link)).body.code).toBe('INVITATION_INVALID');
    const { items } = (await ann('GET', 'audit?action=invitation.revoke')).body;
    expect(items).toMatchObject([{ actor: 'token:ann', detail: { createdBy: 'token:bob' } }]);
  });

  test('are refused after a server of an older release has revoked it', async () => {
    const link = await tenant.invite(await tenant.createToken(ann, 'bob'), 'friend');
    await api.sql.query(`UPDATE api_tokens SET revoked_at = now() WHERE tenant_id = $1 AND name = 'bob'`, [
      tenant.id,
    ]);
    expect((await tenant.accept(link)).body.code).toBe('INVITATION_INVALID');
  });

  test('end in other tenants when an operator is revoked', async () => {
    const { body } = await api.send('POST', 'tenants/platform/tokens', {
      token: operator,
      body: { name: 'olga', role: 'platform-admin' },
    });
    const hers = await TenantMembers.create(api, body.token);
    const others = await TenantMembers.create(api, operator);
    await api.send('DELETE', 'tenants/platform/tokens/olga', { token: operator });
    expect((await hers.as(operator)('GET', 'invitations')).body.items).toMatchObject([{ state: 'Revoked' }]);
    expect([(await hers.accept(hers.link)).status, (await others.accept(others.link)).status]).toEqual([
      404, 201,
    ]);
  });
});

describe("a person's invitations", () => {
  let binding: string;
  let bob: Member;
  let link: string;
  beforeEach(async () => {
    binding = await tenant.bind('admins', 'admin');
    bob = await tenant.logIn(BOB, binding, { groups: ['corp:admins', 'corp:leads'] });
    link = await tenant.invite(bob, 'friend');
  });

  test.each<[string, () => Promise<Answered>]>([
    ['their group is removed', () => ann('DELETE', `role-bindings/${binding}`)],
    ['their group is demoted', () => ann('PATCH', `role-bindings/${binding}`, { role: 'viewer' })],
    ['an admin revokes their login', async () => ann('DELETE', `tokens/${await loginName()}`)],
  ])('end when %s', async (_, act) => {
    await act();
    expect(await states()).toMatchObject({ friend: 'Revoked' });
  });

  test('are refused once they have logged in without the admin group', async () => {
    await tenant.logIn(BOB, await tenant.bind('devs', 'viewer'), { groups: ['corp:devs'] });
    expect((await tenant.accept(link)).body.code).toBe('INVITATION_INVALID');
  });

  test.each<[string, () => Promise<unknown>]>([
    [
      'their login expires',
      () => api.sql.query('UPDATE api_tokens SET expires_at = created_at WHERE subject = $1', [BOB]),
    ],
    ['they end their own login', async () => bob('DELETE', `tokens/${await loginName()}`)],
    [
      'another group still makes them an admin',
      () => tenant.bind('leads', 'admin').then(() => ann('DELETE', `role-bindings/${binding}`)),
    ],
  ])('stay when %s', async (_, act) => {
    await act();
    await tenant.createToken(ann, 'unrelated');
    await ann('DELETE', 'tokens/unrelated');
    expect((await tenant.accept(link)).status).toBe(201);
  });

  test("a group's removal lists what its members created", async () => {
    const ci = await tenant.createToken(bob, 'ci');
    const removed = await ann('DELETE', `role-bindings/${binding}`, undefined, LISTED);
    expect(removed.body).toMatchObject({
      endedInvitations: [{ name: 'friend' }],
      created: [{ owner: `user:${BOB}`, items: [{ name: 'ci' }] }],
    });
    expect(await tenant.working({ bob, ci })).toEqual(['ci']);
  });
});

describe('the revocation of a token', () => {
  test('lists what it created, also indirectly, and leaves all of that working', async () => {
    const bob = await tenant.createToken(ann, 'bob');
    const step = await tenant.createToken(bob, 'step');
    const deep = await tenant.createToken(step, 'deep');
    await ann('DELETE', 'tokens/step');
    await tenant.createToken(ann, 'rotated');
    await bob('POST', 'tokens/rotated:rotate', {});
    await tenant.createToken(ann, 'taken-back');
    await bob('POST', 'tokens/taken-back:rotate', {});
    await ann('POST', 'tokens/taken-back:reissue', { role: 'viewer' });
    await tenant.join(await tenant.invite(bob, 'invited'));
    await bob('POST', 'providers', { name: 'rack' });
    await deep('POST', 'providers/rack/join-tokens', {});

    const removed = await ann('DELETE', 'tokens/bob', undefined, LISTED);
    expect([removed.status, createdIn(removed)]).toEqual([200, ['deep', 'rotated', 'provider-join-token']]);
    expect(removed.body.created[0].command).toBe(`quorate access revoke token:bob --tenant ${tenant.name}`);
    expect(await tenant.working({ bob, deep })).toEqual(['deep']);
    expect(await ann('DELETE', 'tokens/bob')).toMatchObject({ status: 204, text: '' });
  });

  test('finds a rotated token that was then rotated by itself, and by a token that it created', async () => {
    const bob = await tenant.createToken(ann, 'bob');
    await tenant.createToken(ann, 'ci');
    const first = tenant.as((await bob('POST', 'tokens/ci:rotate', {})).body.token);
    const second = tenant.as((await first('POST', 'tokens/ci:rotate', {})).body.token);
    const child = await tenant.createToken(second, 'child');
    expect((await child('POST', 'tokens/ci:rotate', {})).status).toBe(200);
    expect(createdIn(await ann('DELETE', 'tokens/bob', undefined, LISTED))).toEqual(['child', 'ci']);
  });
});

describe('the removal of an operator', () => {
  const inPlatform = (path: string, body: object, token = operator): Promise<Answered> =>
    api.send('POST', `tenants/platform/${path}`, { token, body });
  const hire = async (name: string, by = operator): Promise<string> =>
    (await inPlatform('tokens', { name, role: 'platform-admin' }, by)).body.token;

  test('ends the first-admin link of an expired token that they created', async () => {
    const hers = await TenantMembers.create(api, await hire('brief', await hire('vera')));
    await api.sql.query(`UPDATE api_tokens SET expires_at = created_at WHERE name = 'brief'`);
    await inPlatform('access:revoke', { person: 'vera' });
    expect((await hers.accept(hers.link)).body.code).toBe('INVITATION_INVALID');
  });

  test('leaves the first-admin link of a kept token', async () => {
    const hers = await TenantMembers.create(api, await hire('portal', await hire('wanda')));
    await inPlatform('access:revoke', { person: 'wanda', keep: ['portal'] });
    expect((await hers.accept(hers.link)).status).toBe(201);
  });

  test("names the recovery token that they created, and not an invitation's token", async () => {
    const xena = await hire('xena');
    const hers = await TenantMembers.create(api, xena);
    await hers.join();
    await hers.operator('POST', 'tokens', {
      name: 'found',
      role: 'admin',
      recovery: 'they lost their tokens',
    });
    const { remaining } = (await inPlatform('access:revoke', { person: 'xena' })).body.tenants[0];
    expect(remaining.filter(({ kind }: { kind: string }) => kind === 'tenant-token')).toMatchObject([
      { text: expect.stringContaining(`quorate access revoke token:found --tenant ${hers.name}`) },
    ]);
  });
});

test('a large group is removed within the time limit of a transaction, with its invitations', async () => {
  const binding = await tenant.bind('admins', 'admin');
  await api.sql.query(
    `INSERT INTO api_tokens (id, tenant_id, name, role, hash, subject, expires_at, binding_ids)
     SELECT gen_random_uuid(), $1, 'login-' || n, 'admin', sha256(n::text::bytea), 'corp:' || n % 2000, now(), ARRAY[$2::uuid]
     FROM generate_series(1, 20000) n`,
    [tenant.id, binding],
  );
  await api.sql.query('ANALYZE');
  await api.sql.query(
    `INSERT INTO invitations (id, tenant_id, name, role, method, hash, first_admin, created_by, expires_at)
     SELECT gen_random_uuid(), $1, 'friend-' || n, 'viewer', 'token', sha256(n::text::bytea), false, 'user:corp:' || n,
            now() + interval '1 day'
     FROM generate_series(1, 100) n`,
    [tenant.id],
  );
  const removed = await ann('DELETE', `role-bindings/${binding}`, undefined, LISTED);
  expect(removed.body.endedInvitations).toHaveLength(100);
}, 120_000);

describe('the number of statements does not grow', () => {
  const addTokens = (columns: string, values: string): Promise<unknown> =>
    api.sql.query(
      `INSERT INTO api_tokens (id, tenant_id, name, role, hash, expires_at, ${columns})
       SELECT gen_random_uuid(), $1, 'many-' || n, 'viewer', sha256(gen_random_uuid()::text::bytea), now() + interval '1 day', ${values}
       FROM generate_series(1, 300) n`,
      [tenant.id],
    );
  const expectFew = async (act: () => Promise<unknown>): Promise<void> => {
    expect(await countStatements(act)).toBeLessThan(150);
    expect((await ann('GET', 'access')).body.items).toMatchObject([{ name: 'ann' }]);
  };

  test('with the logins of a group that gets another role, and is then removed', async () => {
    const binding = await tenant.bind('devs', 'viewer');
    await addTokens('subject, binding_ids', `'corp:' || n, '{${binding}}'`);
    const promote = (): Promise<Answered> => ann('PATCH', `role-bindings/${binding}`, { role: 'operator' });
    expect(await countStatements(promote)).toBeLessThan(150);
    const { items } = (await ann('GET', 'access?pageSize=500')).body;
    expect(items.filter(({ role }: { role: string }) => role === 'operator')).toHaveLength(301);
    await api.sql.query(`UPDATE api_tokens SET expires_at = created_at WHERE subject = 'corp:1'`);
    await expectFew(() => ann('DELETE', `role-bindings/${binding}`));
    // Expired logins are kept for months, and need no revocation.
    expect((await ann('GET', 'audit?action=role-binding.delete')).body.items).toMatchObject([
      { detail: { logins: 299 } },
    ]);
  });

  test('with the tokens that a removed person created', async () => {
    await tenant.createToken(ann, 'bob');
    await addTokens('created_by', `'token:bob'`);
    await expectFew(() => ann('POST', 'access:revoke', { person: 'bob' }));
  });
});
