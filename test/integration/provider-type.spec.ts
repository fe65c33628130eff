/** `quorate-admin provider check-type`. */
import { checkProviderType } from '../../src/infrastructure/prisma/providers/check-provider-type';
import { createTestApi, type TestApi } from '../support/api';

let api: TestApi;
const check = (name = 'pve'): Promise<void> => checkProviderType(api.database.systemUrl, name, 'proxmox');

const machine = (ref: string, goneAt = 'NULL'): string => `
  INSERT INTO machines (id, tenant_id, provider_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint, gone_at)
  SELECT id, tenant_id, id, '${ref}', 'a:1', 'a:2', ${goneAt} FROM providers WHERE name = 'pve'`;
const agent = (name: string, revokedAt = 'NULL'): string => `
  INSERT INTO provider_agents (id, tenant_id, provider_id, name, software_version, revoked_at)
  SELECT id, tenant_id, id, '${name}', '1', ${revokedAt} FROM providers WHERE name = 'pve'`;

beforeAll(async () => {
  api = await createTestApi();
  await api.token('platform', 'platform-admin');
  await api.sql.query(`INSERT INTO providers (id, tenant_id, name)
    SELECT gen_random_uuid(), id, 'pve' FROM tenants WHERE kind = 'platform'`);
});
afterEach(() => api.sql.query('DELETE FROM machines; DELETE FROM provider_agents'));
afterAll(() => api.close());

it.each([
  ['a Proxmox machine', machine('proxmox.platform.1')],
  ["another type's machine that is gone", machine('shop-1', 'now()')],
  ['a Proxmox agent', agent('proxmox-2')],
  ["another type's revoked agent", agent('bridge', 'now()')],
])('a provider with %s passes', async (_, sql) => {
  await api.sql.query(sql);
  await expect(check()).resolves.toBeUndefined();
});

it.each([
  ["another type's machine", machine('shop-1'), 'has machines of another type (1)'],
  ["another type's agent", agent('bridge'), 'quorate provider revoke-agent pve bridge'],
])('a provider with %s fails, and one that does not exist passes', async (_, sql, text) => {
  await api.sql.query(sql);
  await expect(check()).rejects.toThrow(text);
  await expect(check('workers')).resolves.toBeUndefined();
});
