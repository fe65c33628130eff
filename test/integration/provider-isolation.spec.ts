import { readFileSync } from 'node:fs';
import { MIGRATIONS_DIR } from '../../src/infrastructure/prisma/platform-backups/replay-migrations';
import { createTestApi } from '../support/api';

test('the upgrade makes only those providers strict whose machines that cannot cut off', async () => {
  const api = await createTestApi();
  try {
    await api.sql.query('ALTER TABLE providers DROP COLUMN isolation');
    await api.sql.query(
      `WITH stored AS (
         INSERT INTO providers (id, tenant_id, name) SELECT gen_random_uuid(), $1, unnest($2::text[]) RETURNING *)
       INSERT INTO provider_agents (id, tenant_id, provider_id, name, software_version, provider_type)
       SELECT id, tenant_id, id, name, '0.8.0', nullif(name, 'unknown') FROM stored WHERE name <> 'unused'`,
      [api.tenantIds.acme, ['kubevirt', 'libvirt', 'proxmox', 'unknown', 'unused']],
    );
    await api.sql.query(
      readFileSync(`${MIGRATIONS_DIR}/20270106040001_provider_isolation/migration.sql`, 'utf8'),
    );
    const { body } = await api.send('GET', 'tenants/acme/providers', {
      token: await api.token('acme', 'viewer'),
    });
    expect(body.items).toMatchObject([
      { name: 'kubevirt', isolation: null },
      { name: 'libvirt', isolation: 'strict' },
      { name: 'proxmox', isolation: null },
      { name: 'unknown', isolation: null },
      { name: 'unused', isolation: 'strict' },
    ]);
  } finally {
    await api.close();
  }
});
