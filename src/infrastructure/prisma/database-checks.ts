/** Checks that a database can serve this release. A ConfigError names the fix; other errors mean it is unreachable. */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readdir } from 'node:fs/promises';
import { Client, DatabaseError } from 'pg';
import { detectDrill } from '../../database/prisma/detect-drill';
import { ConfigError, sessionUrls, type ConfigValues } from '../../platform/config/config';
import { drillMode } from '../../platform/drill-mode';
import { within } from '../../platform/within';
import { MIGRATIONS_DIR } from './platform-backups/replay-migrations';

const TIMEOUT_MS = 3_000;
/** The SQLSTATEs undefined_table and insufficient_privilege, which mean that migrations have not run. */
const UNMIGRATED = ['42P01', '42501'];

export async function withClient<T>(url: string, work: (client: Client) => Promise<T>): Promise<T> {
  const client = new Client({
    connectionString: url,
    options: '-c TimeZone=UTC',
    connectionTimeoutMillis: TIMEOUT_MS,
    query_timeout: TIMEOUT_MS,
  });
  client.on('error', () => undefined);
  try {
    await client.connect();
    return await work(client);
  } catch (error) {
    throw error instanceof DatabaseError && error.message.includes('unsupported startup parameter')
      ? new ConfigError(
          'PgBouncer refuses the connection. Set "ignore_startup_parameters = options" in pgbouncer.ini.',
        )
      : error;
  } finally {
    await client.end().catch(() => undefined);
  }
}

/**
 * Checks that this release's migrations have run. They are additive, so a database with newer ones passes too. Enters drill
 * mode if the database is a recovery drill.
 */
export async function checkSchema({ DATABASE_SYSTEM_URL }: ConfigValues): Promise<void> {
  const applied = await withClient(DATABASE_SYSTEM_URL, appliedMigrations);
  const pending = (await readdir(MIGRATIONS_DIR)).filter(
    (name) => /^\d/.test(name) && !applied.includes(name),
  );
  if (pending.length > 0) {
    throw new ConfigError(
      `The database schema is behind this release: ${pending[0] ?? ''} is not applied. Run "npm run db:deploy" with the schema owner's DATABASE_URL.`,
    );
  }
}

async function appliedMigrations(client: Client): Promise<string[]> {
  try {
    await detectDrill(client);
    // A drill closes the table, so that releases without drill mode do not start.
    const source = drillMode.isOn ? 'drill_migrations()' : '_prisma_migrations';
    const { rows } = await client.query<{ name: string }>(
      `SELECT migration_name AS name FROM ${source} WHERE finished_at IS NOT NULL`,
    );
    return rows.map(({ name }) => name);
  } catch (error) {
    if (error instanceof DatabaseError && UNMIGRATED.includes(error.code ?? '')) {
      return [];
    }
    throw error;
  }
}

export async function checkWritable({ DATABASE_URL, DATABASE_SYSTEM_URL }: ConfigValues): Promise<void> {
  for (const [setting, url] of Object.entries({ DATABASE_URL, DATABASE_SYSTEM_URL })) {
    const { rowCount } = await withClient(url, (client) =>
      client.query(`SELECT WHERE current_setting('transaction_read_only') = 'on'`),
    );
    if (rowCount === 1) {
      throw new ConfigError(
        `The database of ${setting} is read-only. Connect to the primary, promote this standby, or turn off default_transaction_read_only.`,
      );
    }
  }
}

export async function checkPooling(values: ConfigValues): Promise<void> {
  const { app, system } = sessionUrls(values);
  await requireSession(app, 'DATABASE_DIRECT_URL');
  await requireSession(system, 'DATABASE_SYSTEM_DIRECT_URL');
  await withClient(values.DATABASE_URL, requireUtc);
  await withClient(values.DATABASE_SYSTEM_URL, requireUtc);
}

/** Refuses a connection pooler that is not in session mode: it would not deliver notifications to an idle client. */
function requireSession(url: string, setting: string): Promise<void> {
  return withClient(url, async (client) => {
    const { rows } = await client.query<{ pid: number }>('SELECT pg_backend_pid() AS pid');
    if (rows[0]?.pid === Reflect.get(client, 'processID')) {
      return;
    }
    const channel = `probe_${randomBytes(8).toString('hex')}`;
    await client.query(`LISTEN ${channel}`);
    const notified = once(client, 'notification');
    notified.catch(() => undefined);
    await withClient(url, (other) => other.query(`NOTIFY ${channel}`));
    await within(
      TIMEOUT_MS,
      notified,
      () =>
        new ConfigError(
          `The database is behind a transaction pooler, which breaks leader election and notifications. Set ${setting} to a direct connection for the same role.`,
        ),
    );
  });
}

/** Checks that the session's time zone is UTC. A pooler may drop that setting, and Prisma would shift every timestamp. */
async function requireUtc(client: Client): Promise<void> {
  const { rows } = await client.query<{ zone: string; role: string }>(
    `SELECT current_setting('TimeZone') AS zone, current_user AS role`,
  );
  const { zone = '', role = '' } = rows[0] ?? {};
  if (!/^(Etc\/)?(UTC|GMT)$/i.test(zone)) {
    throw new ConfigError(
      `Pooled sessions use the time zone ${zone}. Run "ALTER ROLE ${role} SET timezone = 'UTC'" and restart the pooler.`,
    );
  }
}
