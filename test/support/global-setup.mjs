// One PostgreSQL for the run; `quorate` is migrated once, and each suite clones it (test/support/database.ts).
import { chmodSync, mkdtempSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import pg from 'pg';
import { startPostgres } from '../../dist/embedded/database/postgres.js';
import { migrate, setLogins } from '../../dist/embedded/database/migrate.js';

const fast = [
  'fsync=off',
  'synchronous_commit=off',
  'full_page_writes=off',
  'io_method=sync',
  'max_connections=300',
  // A client hashes its password this often for each connection.
  'scram_iterations=1',
];

export default async function globalSetup() {
  const dir = mkdtempSync(path.join(os.tmpdir(), 'quorate-test-pg-'));
  chmodSync(dir, 0o755);
  const server = await startPostgres({ dir, flags: fast.flatMap((f) => ['-c', f]) });
  globalThis.quoratePostgres = { server, dir };
  const admin = new pg.Client(server.url());
  await admin.connect();
  await admin.query('CREATE DATABASE quorate_template');
  await migrate(server.url('quorate_template'));
  await setLogins(server.url('quorate_template'), { quorate_app: 'app', quorate_system: 'system' });
  // initdb has hashed this password with the default number of iterations.
  await admin.query(`ALTER ROLE postgres PASSWORD ${pg.escapeLiteral(admin.password)}`);
  await admin.end();
  process.env.TEST_POSTGRES_URL = server.url();
}
