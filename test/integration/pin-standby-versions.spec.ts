/** The migration that keeps existing standby pools on their versions when the defaults change. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { MIGRATIONS_DIR } from '../../src/infrastructure/prisma/platform-backups/replay-migrations';
import { createTestApi, type TestApi } from '../support/api';

let api: TestApi;
beforeAll(async () => {
  api = await createTestApi();
});
afterAll(() => api.close());

test('a pool that followed the default versions names its own, unless another pool has them', async () => {
  const spec = { talosVersion: '1.13.9', kubernetesVersion: '1.34.3' };
  for (const key of [
    ['m', '', '1.34'],
    ['s', '', ''],
    ['s', '1.13.9', '1.34.3'],
    ['xs', '', ''],
  ]) {
    await api.sql.query(
      `INSERT INTO standby_pools (id, tenant_id, provider, count, spec, size, talos_version, kubernetes_version)
       VALUES (gen_random_uuid(), $1, 'default', 1, $2, $3, $4, $5)`,
      [api.tenantIds.platform, spec, ...key],
    );
  }
  const migration = path.join(MIGRATIONS_DIR, '20261227141000_pin_standby_versions/migration.sql');
  await api.sql.query(readFileSync(migration, 'utf8'));
  const text = 'SELECT size, talos_version, kubernetes_version FROM standby_pools ORDER BY 1, 2';
  expect((await api.sql.query({ text, rowMode: 'array' })).rows).toEqual([
    ['m', '1.13.9', '1.34'],
    ['s', '', ''],
    ['s', '1.13.9', '1.34.3'],
    ['xs', '1.13.9', '1.34.3'],
  ]);
});
