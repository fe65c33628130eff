/** No path ends a tenant's last admin by accident. */
import { createTestApi, type TestApi } from '../support/api';
import { TenantMembers, type Member } from '../support/tenant-members';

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

test('a removal ends the last admin token only with keepAdmin=false', async () => {
  expect((await ann('DELETE', 'tokens/ann')).body.code).toBe('LAST_ADMIN');
  expect((await ann('DELETE', 'tokens/ann?keepAdmin=false')).status).toBe(204);
});

test('a removal ends the last admin role only with keepAdmin=false', async () => {
  const binding = await tenant.bind('leads', 'admin');
  const lead = await tenant.logIn('corp:lea', binding);
  expect((await ann('DELETE', 'tokens/ann')).status).toBe(204);
  expect((await lead('DELETE', `role-bindings/${binding}`)).body.code).toBe('LAST_ADMIN');
  expect((await lead('DELETE', `role-bindings/${binding}?keepAdmin=false`)).status).toBe(204);
});

test.each(['laeds', 'user:lae@example.com'])(
  'the admin %s, as whom nobody has signed in, replaces no other',
  async (group) => {
    const binding = await tenant.bind(group, 'admin');
    expect((await ann('DELETE', 'tokens/ann')).body).toMatchObject({
      code: 'LAST_ADMIN',
      detail: expect.stringContaining(`nobody has signed in as corp:${group}`),
    });
    expect((await ann('PATCH', 'tokens/ann', { role: 'viewer' })).body.code).toBe('LAST_ADMIN');
    expect((await ann('POST', 'tokens/ann:reissue', { role: 'viewer' })).body.code).toBe('LAST_ADMIN');
    const preview = await ann('POST', 'access:revoke?dryRun=true', { person: 'token:ann' });
    expect(preview.body.tenants).toMatchObject([{ endsLastAdmin: true }]);
    expect((await ann('DELETE', `role-bindings/${binding}`)).status).toBe(204);
  },
);

test('a group counts if one of its members has signed in with another role', async () => {
  await tenant.logIn('corp:lea', await tenant.bind('staff', 'viewer'), {
    groups: ['corp:staff', 'corp:leads'],
  });
  await tenant.bind('leads', 'admin');
  expect((await ann('PATCH', 'tokens/ann', { role: 'viewer' })).status).toBe(200);
});
