// A migrated PostgreSQL for one benchmark, with production's settings and logins.
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import pg from 'pg';
import { startPostgres } from '../dist/embedded/database/postgres.js';
import { migrate, setLogins } from '../dist/embedded/database/migrate.js';

/** `admin` is a connected superuser, `systemUrl` what the worker's role connects to. */
export async function startDatabase() {
  const dir = mkdtempSync(path.join(os.tmpdir(), 'quorate-bench-pg-'));
  chmodSync(dir, 0o755);
  const server = await startPostgres({ dir });
  const admin = new pg.Client(server.url('bench'));
  const stop = async () => {
    await admin.end().catch(() => undefined);
    await server.stop();
    rmSync(dir, { recursive: true, force: true });
  };
  try {
    const root = new pg.Client(server.url());
    await root.connect();
    await root.query('CREATE DATABASE bench');
    await root.end();
    await migrate(server.url('bench'));
    await setLogins(server.url('bench'), { quorate_app: 'app', quorate_system: 'system' });
    await admin.connect();
  } catch (error) {
    await stop();
    throw error;
  }
  const system = new URL(server.url('bench'));
  system.username = 'quorate_system';
  system.password = 'system';
  return { admin, systemUrl: system.href, stop };
}
