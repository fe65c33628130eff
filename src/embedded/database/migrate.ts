import { Client, escapeIdentifier, escapeLiteral } from 'pg';
import { StartError } from '../messages';
import { filters, readMigrations, withEngine } from './schema-engine';

export type RolePasswords = Readonly<Record<'quorate_app' | 'quorate_system', string>>;

export async function withClient<T>(url: string, work: (client: Client) => Promise<T>): Promise<T> {
  const client = new Client(url);
  await client.connect();
  return work(client).finally(() => client.end());
}

export function migrate(url: string): Promise<string[]> {
  return withEngine(url, async (engine) => {
    const input = { migrationsList: readMigrations(), filters };
    // applyMigrations does not notice that an applied migration was edited.
    const history = await engine.diagnoseMigrationHistory({ ...input, optInToShadowDatabase: false });
    if (history.editedMigrationNames.length > 0) {
      throw new StartError(
        `applied migrations were modified: ${history.editedMigrationNames.join(', ')}; restore prisma/migrations from the release that created the database and upgrade from there, or use an empty database`,
      );
    }
    return (await engine.applyMigrations(input)).appliedMigrationNames;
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
