/** The checks before a server starts, and `quorate-admin doctor`. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { awaitDatabase } from '../../src/app/await-database';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { loadConfig } from '../../src/platform/config/config';
import { Lifecycle } from '../../src/platform/lifecycle/lifecycle';
import { SecretRepository } from '../../src/reconcile/ports/secret.repository';
import { createTestApi, managedTemplate, startApi, type TestApi } from '../support/api';
import { until } from '../support/simulated-cloud';
import { doctor } from '../support/doctor';
import { freePort } from '../support/free-port';

const BACKUP_DIR = mkdtempSync(path.join(tmpdir(), 'doctor-'));
const SECRETS_KEY = Buffer.alloc(32, 3).toString('base64');
let api: TestApi;
let env: NodeJS.ProcessEnv;
beforeAll(async () => {
  api = await createTestApi({ SECRETS_KEY });
  await api.token('platform', 'platform-admin');
  await api.app.get(SecretRepository).putIfAbsent('one', Buffer.from('secret'));
  env = {
    BACKUP_DIR,
    CONTROL_PLANE_NODES: 'hidden',
    SECRETS_KEY,
    DATABASE_URL: api.database.appUrl,
    DATABASE_SYSTEM_URL: api.database.systemUrl,
  };
});
afterAll(async () => {
  await api.close();
  rmSync(BACKUP_DIR, { recursive: true });
});

it('finds nothing wrong with a working installation', async () => {
  expect(await doctor(env)).toBe('');
});

it.each([
  [
    { DATABASE_SYSTEM_URL: 'postgresql://u:hunter2@127.0.0.1:1/q' },
    /ECONNREFUSED.*\n.*Check the host[^]*skip {2}schema/,
  ],
  [{ SECRETS_KEY: Buffer.alloc(32).toString('base64') }, /secrets: .* another key/],
  [{ QUEUE_URL: 'redis://:hunter2@127.0.0.1:1' }, /queue: .*ECONNREFUSED.*\n.*QUEUE_URL/],
  [{ BACKUP_DIR: '/dev/null' }, /backups: .*ENOTDIR/],
  [{ CLUSTER_DOMAIN: 'clusters.invalid' }, /record for \*\.clusters\.invalid, or correct CLUSTER_DOMAIN/],
  [{ KUBE_GATEWAY_ADDRESS: 'kube.example.com:8443' }, /record for \*\.clusters\.quorate\.internal/],
])('with %j it prints the fix and no password', async (change, expected) => {
  const report = await doctor({ ...env, ...change });
  expect(report).toMatch(expected);
  expect(report).toContain('did not pass');
  expect(report).not.toContain('hunter2');
});

it('with a server whose pools exceed max_connections it warns with both numbers', async () => {
  const large = await startApi(api.database, { SECRETS_KEY, DATABASE_POOL: '100' });
  await Promise.all([api.app, large, large].map((app) => app.get(SystemPrisma).tenant.count()));
  const report = await doctor(env);
  await large.get(Lifecycle).stop();
  await large.close();
  // Both have every role and the PostgreSQL queue: 4 × 8 + 19, and 4 × 100 + 19.
  expect(report).toMatch(
    /^warn {2}connections: .*servers \(2\) can open 470 .* allows 297\. Raise max_connections.*$/,
  );
  await until('its connections have ended', async () => (await doctor(env)) === '');
});

it('warns of a misspelled setting, and not of other variables', async () => {
  const others = {
    HTTP_PROXY: 'a',
    NODE_OPTIONS: 'b',
    NODE_ENV: 'c',
    KUBERNETES_PORT: 'd',
    LINK_URL_FILE: '',
  };
  expect(await doctor({ ...env, ...others, BACKUP_BUKET: 'e' })).toBe(
    'warn  settings: BACKUP_BUKET is not a setting. Did you mean BACKUP_BUCKET?',
  );
});

it('without a backup store it warns that clusters could be lost, and fails no check', async () => {
  expect(await doctor({ ...env, BACKUP_DIR: '' })).toMatch(
    /^warn {2}backups: .*CAs\. Set BACKUP_BUCKET or BACKUP_DIR\.$/,
  );
});

it('with several tenants, registered nodes are a warning that fails no check', async () => {
  expect(await doctor({ ...env, CONTROL_PLANE_NODES: '' })).toMatch(
    /^warn {2}nodes: There are 2 tenants.* Set CONTROL_PLANE_NODES=hidden for new clusters\.$/,
  );
  const token = await api.token('acme', 'operator');
  await api.send('POST', 'tenants/acme/templates:sync', {
    token,
    body: { template: managedTemplate('old') },
  });
  expect(await doctor(env)).toMatch(
    /^warn {2}nodes: .*machines\. 1 cluster keeps registered nodes until recreated\.$/,
  );
  await api.sql.query('UPDATE clusters SET hidden_nodes = true');
});

it("warns of a platform agent's problem and of what it cannot do, until it is revoked", async () => {
  const token = await api.token('platform', 'platform-admin');
  await api.send('POST', 'tenants/platform/providers', { token, body: { name: 'pve' } });
  await api.sql.query(
    `INSERT INTO provider_agents (id, tenant_id, provider_id, name, software_version, last_heartbeat_at, lacks_inventory, problem)
     SELECT id, tenant_id, id, 'bridge', '1', now(), true, 'no room' FROM providers WHERE name = 'pve'`,
  );
  expect(await doctor(env)).toMatch(
    /^warn {2}agents: Agent pve\/bridge reports: no room\n +Agent pve\/bridge has no power operations or inventory\..*$/,
  );
  await api.send('DELETE', 'tenants/platform/providers/pve/agents/bridge', { token });
  expect(await doctor(env)).toBe('');
});

it('notices a role that bypasses tenant isolation', async () => {
  for (const DATABASE_URL of [api.database.adminUrl, api.database.systemUrl]) {
    expect(await doctor({ ...env, DATABASE_URL })).toContain('Log in as quorate_app');
  }
});

it('keeps a server alive but unready until its migrations have run', async () => {
  const HTTP_PORT = String(await freePort());
  const get = (route: string) => fetch(`http://127.0.0.1:${HTTP_PORT}/${route}`).catch(() => undefined);
  const finish = (at: Date | null) =>
    api.sql.query(
      `UPDATE _prisma_migrations SET finished_at = $1 WHERE migration_name LIKE '%machine_links'`,
      [at],
    );
  await finish(null);
  const warnings: string[] = [];
  const waiting = awaitDatabase(loadConfig({ ...env, HTTP_PORT }).values, (line) => warnings.push(line));
  const ready = await until('the health server', () => get('readyz'));
  expect([ready.status, await ready.text()]).toEqual([503, expect.stringContaining('"schema":"failed"')]);
  expect((await get('healthz'))?.status).toBe(200);
  expect(warnings).toEqual([expect.stringMatching(/machine_links is not applied.*db:deploy/)]);
  await finish(new Date());
  await waiting;
  expect(await get('healthz')).toBeUndefined();
});
