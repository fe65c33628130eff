/** Tests `db deploy` on a database that does not match the migrations. */
import { execFile } from 'node:child_process';
import { randomBytes, randomUUID } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { Client } from 'pg';
import { createTestDatabase, type TestDatabase } from '../support/database';

const run = promisify(execFile);
const tool = path.resolve(__dirname, '../../tools/db.mjs');

describe('deploy', () => {
  let database: TestDatabase;
  beforeAll(async () => {
    database = await createTestDatabase();
  });
  afterAll(() => database.drop());

  const deploy = () =>
    run(process.execPath, [tool, 'deploy'], { env: { ...process.env, DATABASE_URL: database.adminUrl } });

  test('does nothing when everything is applied', async () => {
    expect((await deploy()).stdout).toBe('applied []\n');
  });

  test('fails with one line of advice when an applied migration was modified', async () => {
    const client = new Client(database.adminUrl);
    await client.connect();
    await client.query(
      `UPDATE _prisma_migrations SET checksum = 'another' WHERE migration_name LIKE '%_init'`,
    );
    await client.end();
    const refusal = (await deploy().catch((error: unknown) => error)) as { code: number; stderr: string };
    expect(refusal.code).toBe(1);
    expect(refusal.stderr).toMatch(
      /^db: deploy failed: applied migrations were modified: \d+_init; [^\n]+ use an empty database\n$/,
    );
  });
});

describe('migrations', () => {
  const folder = path.resolve(__dirname, '../../prisma/migrations');
  const sqlOf = (name: string): string => readFileSync(path.join(folder, name, 'migration.sql'), 'utf8');
  const name = `t_${randomBytes(6).toString('hex')}`;
  const server = new URL(process.env['TEST_POSTGRES_URL'] ?? '');
  const admin = new Client(server.toString());
  beforeAll(() => admin.connect());
  afterAll(async () => {
    await admin.query(`DROP DATABASE IF EXISTS ${name} WITH (FORCE)`);
    await admin.query(`DROP ROLE IF EXISTS ${name}`);
    await admin.end();
  });

  test('migrate the clusters of the first release, run by an owner who is not a superuser', async () => {
    await admin.query(`CREATE ROLE ${name} LOGIN PASSWORD 'owner'`);
    await admin.query(`CREATE DATABASE ${name} OWNER ${name}`);
    const url = Object.assign(new URL(server), { pathname: `/${name}`, username: name, password: 'owner' });
    const owner = new Client(url.toString());
    await owner.connect();
    const [init = '', security = '', ...later] = readdirSync(folder, { withFileTypes: true })
      .filter((entry) => entry.isDirectory())
      .map((entry) => entry.name)
      .sort();
    await owner.query(sqlOf(init));
    await owner.query(sqlOf(security));
    const tenant = randomUUID();
    const cluster = randomUUID();
    await owner.query(
      `BEGIN; ALTER TABLE tenants NO FORCE ROW LEVEL SECURITY; ALTER TABLE clusters NO FORCE ROW LEVEL SECURITY; ALTER TABLE secrets NO FORCE ROW LEVEL SECURITY`,
    );
    await owner.query(
      `INSERT INTO tenants (id, name, display_name, kind) VALUES ($1, 'acme', 'Acme', 'tenant')`,
      [tenant],
    );
    await owner.query(
      `INSERT INTO clusters (id, tenant_id, name, spec, template_text, endpoint_host, state, generation, observed_generation)
       VALUES ($1, $2, 'shop', $3, '', 'shop.test', 'Ready', 1, 1)`,
      [cluster, tenant, { talosVersion: '1.13.9' }],
    );
    await owner.query(
      `INSERT INTO secrets (id, tenant_id, name, key_id, envelope, created_at) VALUES ($1, $1, 'old', 'key', '', '2026-01-01Z')`,
      [tenant],
    );
    await owner.query(
      `ALTER TABLE secrets FORCE ROW LEVEL SECURITY; ALTER TABLE clusters FORCE ROW LEVEL SECURITY; ALTER TABLE tenants FORCE ROW LEVEL SECURITY; COMMIT`,
    );
    for (const migration of later) {
      await owner.query(sqlOf(migration));
    }
    await owner.end();
    const reader = new Client(Object.assign(new URL(server), { pathname: `/${name}` }).toString());
    await reader.connect();
    const { rows } = await reader.query(
      `SELECT name, created_with_talos, bootstrap_manifests ->> 'talosVersion' AS manifests FROM clusters`,
    );
    const secrets = await reader.query('SELECT sealed_at FROM secrets');
    await reader.end();
    expect(secrets.rows).toEqual([{ sealed_at: new Date('2026-01-01Z') }]);
    expect(rows).toEqual([{ name: 'shop', created_with_talos: '1.13.9', manifests: '1.13.9' }]);
  });
});
