/**
 * Lets an empty database take the rows of an older release: its schema is rebuilt as that release had it, and the later
 * migrations then run over the rows as in an upgrade. All of it happens in the caller's transaction.
 */
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import type { Client } from 'pg';
import { DomainError } from '../../../domain/shared/errors';

export const MIGRATIONS_DIR = path.resolve(__dirname, '../../../../prisma/migrations');

/** One DROP statement per kind of database object in the current schema, dependents first. Names are unqualified. */
const DROP_STATEMENTS = `
  SELECT format('DROP %s IF EXISTS %s', kind, string_agg(name, ', ')) AS statement FROM (
    SELECT place, kind, oid::regclass::text AS name FROM pg_class
      JOIN (VALUES (1, 'v', 'VIEW'), (2, 'r', 'TABLE'), (3, 'S', 'SEQUENCE')) k (place, code, kind) ON relkind::text = code
      WHERE relnamespace = current_schema()::regnamespace
    UNION ALL SELECT 4, 'FUNCTION', oid::regprocedure::text FROM pg_proc WHERE pronamespace = current_schema()::regnamespace
    UNION ALL SELECT 5, 'TYPE', oid::regtype::text FROM pg_type WHERE typnamespace = current_schema()::regnamespace AND typtype = 'e'
  ) objects GROUP BY place, kind ORDER BY place`;

export class MigrationReplay {
  constructor(
    private readonly client: Client,
    private readonly dir: string,
  ) {}

  /** Rebuilds the schema of a backup's release, and returns the later migrations. Throws `refused` for a newer backup. */
  async rewindTo(wanted: readonly string[]): Promise<string[]> {
    const { rows } = await this.client.query<{ name: string }>(
      'SELECT migration_name AS name FROM _prisma_migrations WHERE finished_at IS NOT NULL',
    );
    const applied = rows.map(({ name }) => name).sort();
    const unknown = wanted.find((name) => !applied.includes(name));
    if (unknown !== undefined) {
      const message = `the backup needs migration ${unknown}: migrate this database with the release that took the backup, or a later one`;
      throw new DomainError('refused', 'OTHER_SCHEMA', message);
    }
    const later = applied.filter((name) => !wanted.includes(name));
    if (later.length > 0) {
      await this.dropObjectsOf(applied);
      await this.apply(applied.filter((name) => wanted.includes(name)));
    }
    return later;
  }

  async apply(names: readonly string[]): Promise<void> {
    for (const name of names) {
      const sql = await readFile(path.join(this.dir, name, 'migration.sql'), 'utf8').catch(
        (cause: unknown) => {
          const message = `cannot read migration ${name}: restore with the release that migrated this database`;
          throw new DomainError('refused', 'OTHER_SCHEMA', message, { cause });
        },
      );
      await this.client.query(sql);
    }
  }

  /** Drops only Quorate's database objects. Running the migrations in a scratch schema shows which ones those are. */
  private async dropObjectsOf(names: readonly string[]): Promise<void> {
    const { client } = this;
    await client.query('SAVEPOINT trial; CREATE SCHEMA quorate_trial; SET LOCAL search_path = quorate_trial');
    await this.apply(names);
    const { rows } = await client.query<{ statement: string }>(DROP_STATEMENTS);
    await client.query('ROLLBACK TO trial; RELEASE trial');
    await client.query(rows.map(({ statement }) => statement).join(';'));
  }
}
