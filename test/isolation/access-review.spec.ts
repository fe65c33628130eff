/**
 * Platform admins are an exception to the isolation of tenants: they list and revoke the access to any tenant. The tenant's
 * audit log shows that, and it never gives the platform a way in.
 */
import { repeatRevocations } from '../../src/infrastructure/prisma/platform-backups/repeat-revocations';
import { TenantMembers, itemsOf, type Member } from '../support/tenant-members';
import { createTestApi, type Answered, type TestApi } from '../support/api';

const RECOVERY = { role: 'admin', recovery: 'they lost their tokens' };

let api: TestApi;
let operator: string;
let tenant: TenantMembers;
beforeAll(async () => {
  api = await createTestApi();
  operator = await api.token('platform', 'platform-admin');
});
beforeEach(async () => {
  tenant = await TenantMembers.create(api, operator);
});
afterAll(() => api.close());

const revoke = (person: string): Promise<Answered> => tenant.operator('POST', 'access:revoke', { person });

test('of the platform, only an admin lists and revokes access, and both audit logs show it', async () => {
  const ann = await tenant.join();
  const bob = await tenant.createToken(ann, 'bob', 'viewer');
  for (const role of ['platform-support', 'platform-auditor'] as const) {
    const token = await api.token('platform', role);
    for (const path of ['access', `tenants/${tenant.name}/access`]) {
      expect((await api.send('GET', path, { token })).status).toBe(403);
      expect((await api.send('POST', `${path}:revoke`, { token, body: { person: 'bob' } })).status).toBe(403);
    }
  }
  await tenant.operator('GET', 'access');
  await api.send('GET', 'access', { token: operator });
  await tenant.operator('POST', 'access:revoke?dryRun=true', { person: 'bob' });
  await revoke('bob');
  expect(await tenant.working({ ann, bob })).toEqual(['ann']);
  const byPlatform = { actor: expect.stringMatching(/^platform:/) };
  expect((await ann('GET', 'audit?action=access.list')).body.items).toMatchObject([
    byPlatform,
    byPlatform,
    byPlatform,
  ]);
  expect((await ann('GET', 'audit?action=access.revoke')).body.items).toMatchObject([byPlatform]);
  const own = await api.send('GET', 'tenants/platform/audit?action=access.revoke', { token: operator });
  expect(own.body.items).toContainEqual(
    expect.objectContaining({ detail: expect.objectContaining({ tenant: tenant.id }) }),
  );
});

test("the tenant's audit log shows a revocation by the platform that found nothing to end", async () => {
  const ann = await tenant.join();
  await tenant.createToken(ann, 'bob', 'viewer');
  await ann('DELETE', 'tokens/bob');
  expect(itemsOf(await revoke('bob'))).toEqual([]);
  expect((await ann('GET', 'audit?action=access.revoke')).body.items).toHaveLength(1);
});

test("a tenant's admin neither sees nor ends the same person's access to another tenant", async () => {
  const other = await TenantMembers.create(api, operator);
  const ann = await tenant.join();
  const here = await tenant.logIn('corp:bob', await tenant.bind('devs', 'viewer'));
  const there = await other.logIn('corp:bob', await other.bind('devs', 'viewer'), {
    address: 'bob@other.test',
  });
  expect((await ann('POST', 'access:revoke', { person: 'bob@other.test' })).body.code).toBe(
    'PERSON_NOT_FOUND',
  );
  const answers = [await ann('GET', 'access'), await ann('POST', 'access:revoke', { person: 'bob' })];
  expect(answers.filter(({ text }) => text.includes(other.name) || text.includes('other.test'))).toEqual([]);
  expect(await tenant.working({ here, there })).toEqual(['there']);
});

describe.each<[string, string, () => Promise<Member>]>([
  ['by token', 'ann', () => tenant.join()],
  [
    'by a personal role',
    'corp:ann',
    async () => tenant.logIn('corp:ann', await tenant.bind('user:ann', 'admin', { subject: 'corp:ann' })),
  ],
])('after the platform has revoked the only admin, who was one %s', (_, person, enter) => {
  let ann: Member;
  let spareLink: string;
  beforeEach(async () => {
    spareLink = await tenant.invite(tenant.operator, 'spare');
    ann = await enter();
  });

  test('it gets no first-admin token and no first-admin invitation', async () => {
    await revoke(person);
    expect(await tenant.working({ ann })).toEqual([]);
    for (const path of ['tokens', 'invitations']) {
      expect((await tenant.operator('POST', path, { name: 'in', role: 'admin' })).body.code).toBe(
        'TENANT_HAS_ADMIN',
      );
    }
  });

  test('its earlier first-admin link and pending recovery token are void', async () => {
    await tenant.operator('POST', 'tokens', { name: 'pending', ...RECOVERY });
    expect(itemsOf(await revoke(person))).toEqual(
      expect.arrayContaining(['end invitation spare', 'end token pending']),
    );
    expect((await tenant.accept(spareLink)).body.code).toBe('INVITATION_INVALID');
    expect((await tenant.operator('GET', 'access')).body.items).toEqual([]);
  });

  test('a new recovery token takes a day', async () => {
    await revoke(person);
    const { body } = await tenant.operator('POST', 'tokens', { name: 'found', ...RECOVERY });
    expect(Date.parse(body.validFrom) - Date.parse(body.createdAt)).toBeGreaterThan(23 * 3_600_000);
    expect(await tenant.working({ found: tenant.as(body.token) })).toEqual([]);
  });

  test('it gets no way in after a failover has lost the revocation, and the journal has repeated it', async () => {
    await revoke(person);
    const { rows } = await api.sql.query('SELECT to_jsonb(t)::text AS row FROM tenants t WHERE id = $1', [
      tenant.id,
    ]);
    await api.sql.query('UPDATE tenants SET admin_revoked_at = NULL WHERE id = $1', [tenant.id]);
    await repeatRevocations((statement, values) => api.sql.query(statement, [...values]), {
      rows: new Map([['tenants', [rows[0].row]]]),
      deleted: new Map(),
      listedAt: undefined,
    });
    expect((await tenant.operator('POST', 'tokens', { name: 'in', role: 'admin' })).body.code).toBe(
      'TENANT_HAS_ADMIN',
    );
  });
});

test('revoking a viewer who once created the only admin token gives the platform no way in', async () => {
  const bob = await tenant.createToken(await tenant.join(), 'bob');
  await bob('PATCH', 'tokens/ann', { role: 'viewer' });
  expect(itemsOf(await revoke('ann'))).toEqual(['end token ann', 'end token bob']);
  expect((await tenant.operator('POST', 'tokens', { name: 'in', role: 'admin' })).body.code).toBe(
    'TENANT_HAS_ADMIN',
  );
});

test('revoking a viewer leaves a pending recovery, and revoking an unused first-admin link allows another', async () => {
  expect(itemsOf(await revoke('ann'))).toEqual(['end invitation ann']);
  const ann = await tenant.join(await tenant.invite(tenant.operator, 'ann'));
  await tenant.createToken(ann, 'bob', 'viewer');
  await tenant.operator('POST', 'tokens', { name: 'pending', ...RECOVERY });
  expect(itemsOf(await revoke('bob'))).toEqual(['end token bob']);
});

test("the platform's last admin cannot be removed, also not as a created token", async () => {
  const send = (path: string, body: object, token = operator): Promise<Answered> =>
    api.send('POST', `tenants/platform/${path}`, { token, body });
  const { name: person } = (await api.send('GET', 'whoami', { token: operator })).body;
  const second = (await send('tokens', { name: 'second', role: 'platform-admin' })).body.token;
  expect((await send('access:revoke', { person }, second)).body.code).toBe('LAST_ADMIN');
  const spared = await send('access:revoke?dryRun=true', { person, keep: ['second'] }, second);
  expect(spared.body.tenants).toMatchObject([{ endsLastAdmin: false }]);
  expect(itemsOf(await send('access:revoke', { person: 'second' }))).toEqual(['end token second']);
});
