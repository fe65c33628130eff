import { Client, escapeIdentifier, escapeLiteral } from 'pg';
import { buildAuditIndexes } from '../../database/statements/audit-indexes';
import { log } from '../messages';
import { applyMigration } from './apply-migration';
import { readMigrations, type Migration } from './migration-files';
import { ensureTable, findPending, lockHistory, recordOutcome, type Outcome } from './migration-history';

interface MigrateOptions {
  readonly migrations?: readonly Migration[];
  readonly say?: (message: string) => void;
}

export type RolePasswords = Readonly<Record<'quorate_app' | 'quorate_system', string>>;

export async function withClient<T>(url: string, work: (client: Client) => Promise<T>): Promise<T> {
  const client = new Client(url);
  // A lost connection also fails the next query, which reports it.
  client.on('error', () => undefined);
  await client.connect();
  return work(client).finally(() => client.end());
}

/**
 * Applies the pending migrations, and returns their names. It then builds the audit log's indexes, which takes time only in
 * a database that is not new. It can be interrupted at any time, and run again.
 */
export function migrate(
  url: string,
  { migrations = readMigrations(), say = log }: MigrateOptions = {},
): Promise<string[]> {
  return withClient(url, async (client) => {
    await lockHistory(client, say);
    const pending = await findPending(client, migrations, say);
    for (const migration of pending) {
      await applyMigration(client, migration, say);
    }
    await buildAuditIndexes(client, {
      isConcurrent: true,
      say: pending.length === migrations.length ? undefined : say,
    });
    return pending.map(({ name }) => name);
  });
}

/** Records the operator's finding about a migration whose outcome is unknown. */
export function resolveMigration(url: string, name: string, outcome: Outcome): Promise<void> {
  return withClient(url, async (client) => {
    await lockHistory(client, log);
    await ensureTable(client);
    await recordOutcome(client, name, outcome);
  });
}

/** Enables login for the service roles, which the migrations create. */
export function setLogins(ownerUrl: string, passwords: RolePasswords): Promise<void> {
  return withClient(ownerUrl, async (client) => {
    for (const [role, password] of Object.entries(passwords)) {
      await client.query(`ALTER ROLE ${escapeIdentifier(role)} LOGIN PASSWORD ${escapeLiteral(password)}`);
    }
  });
}

export function ensureDatabase(adminUrl: string, name: string): Promise<void> {
  return withClient(adminUrl, async (client) => {
    const { rowCount } = await client.query('SELECT FROM pg_database WHERE datname = $1', [name]);
    if (rowCount === 0) {
      await client.query(`CREATE DATABASE ${escapeIdentifier(name)}`);
    }
  });
}
