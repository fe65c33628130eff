// Seeds a running installation with tenants, tokens and copies of one Ready cluster.
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import pg from 'pg';
import { keysReady, sleep, startInstallation } from '../installation.mjs';
import { progress } from '../measure.mjs';

/** The rate limiter runs but never rejects a request. */
const SETTINGS = { REQUESTS_PER_SECOND: '100000' };

/** Copies are paused, because they have no machines. */
const COPIED_COLUMNS = {
  id: 'gen_random_uuid()',
  tenant_id: '(SELECT id FROM tenants WHERE name = $2)',
  name: `'fleet-' || lpad(i::text, 4, '0')`,
  endpoint_host: `$2 || '-' || i || '.example.internal'`,
  gateway_port: 'NULL',
  pause: `'{"by":"token:bench","at":"2026-01-01T00:00:00.000Z","reason":"benchmark copy"}'::jsonb`,
  spec: `jsonb_set(spec, '{name}', to_jsonb('fleet-' || lpad(i::text, 4, '0')))`,
};

/**
 * Runs `work` with an installation and a cross-tenant connection pool, then stops both.
 * @template T
 * @param {(installation: object, database: pg.Pool) => Promise<T>} work
 */
export async function withInstallation(work) {
  const installation = await startInstallation(1, SETTINGS);
  const { passwords } = JSON.parse(readFileSync(path.join(installation.dir, 'secrets.json'), 'utf8'));
  const port = Number(new URL(installation.quickstart.url).port);
  const databaseUrl = (role) => `postgresql://${role}:${passwords[role]}@127.0.0.1:${port + 5}/quorate`;
  const cpuSeconds = async () =>
    Number(/^\w*process_cpu_seconds_total (.+)/m.exec(await installation.metrics())[1]);
  const database = new pg.Pool({ connectionString: databaseUrl('quorate_system') });
  database.on('error', ({ message }) => progress(`Idle database connection closed: ${message}`));
  try {
    return await work({ ...installation, port, databaseUrl, cpuSeconds }, database);
  } finally {
    await database.end();
    await installation.stop();
  }
}

/** Creates the cluster that `copyCluster` copies. */
export async function createReadyCluster(installation) {
  progress('Creating a cluster');
  const template = readFileSync(path.join(import.meta.dirname, '../../templates/managed-xs.yaml'), 'utf8');
  await installation.api('/templates:sync', { method: 'POST', body: JSON.stringify({ template }) });
  for (const deadline = Date.now() + 300_000; Date.now() < deadline; await sleep(300)) {
    // Key generation must not run during a measurement.
    if ((await installation.api('/clusters')).items[0]?.state === 'Ready') return keysReady(installation, 1);
  }
  throw new Error('The cluster is not Ready after 5 minutes.');
}

/** @param {number} index from 0 */
export const copyName = (index) => `fleet-${String(index + 1).padStart(4, '0')}`;

/** @type {(database: pg.Pool, tenant: string, count: number) => Promise<void>} */
export async function copyCluster(database, tenant, count) {
  const columns = (await database.query('SELECT * FROM clusters LIMIT 0')).fields.map(({ name }) => name);
  // The claim and the lease keep monitoring and the reconciler away from the copies. A later due time would look
  // like the work of a wrong clock, which the worker repairs.
  await database.query(
    `WITH copies AS (
       INSERT INTO clusters (${columns.join()}) SELECT ${columns.map((name) => COPIED_COLUMNS[name] ?? name).join()}
       FROM clusters, generate_series(1, $1) AS i WHERE name = 'demo-xs' RETURNING id, tenant_id),
     monitors AS (
       INSERT INTO cluster_monitors (cluster_id, tenant_id, since, claimed_slot)
       SELECT id, tenant_id, now(), 'infinity' FROM copies)
     INSERT INTO reconcile_keys (key, tenant_id, due_at, owner, lease_expires_at)
     SELECT 'cluster:' || id, tenant_id, now() + interval '1 hour', 'bench', now() + interval '1 day' FROM copies`,
    [count, tenant],
  );
}

/** @type {(database: pg.Pool, count: number, tokensEach: number) => Promise<{ id: string, name: string, tokens: string[] }[]>} */
export async function createTenants(database, count, tokensEach) {
  const tenants = Array.from({ length: count }, (_, index) => ({
    id: randomUUID(),
    name: `tenant-${index}`,
    tokens: Array.from({ length: tokensEach }, () => `qt_${randomUUID()}`),
  }));
  for (const { id, name, tokens } of tenants) {
    await database.query(`INSERT INTO tenants (id, name, display_name, kind) VALUES ($1, $2, '', 'tenant')`, [
      id,
      name,
    ]);
    await database.query(
      `INSERT INTO api_tokens (id, tenant_id, name, role, hash)
       SELECT gen_random_uuid(), $1, 'bench-' || n, 'operator', sha256(token::bytea)
       FROM unnest($2::text[]) WITH ORDINALITY AS t(token, n)`,
      [id, tokens],
    );
  }
  return tenants;
}
