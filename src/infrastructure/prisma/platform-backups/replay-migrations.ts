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
  private deployed: readonly string[] = [];
  private applied: readonly string[] = [];

  constructor(
    private readonly client: Client,
    private readonly dir: string,
  ) {}

  /**
   * Rebuilds the schema of a backup's release. Throws `refused` for a newer backup.
   * @param hasRows rebuilds even the same schema, to empty it.
   */
  async rewindTo(wanted: readonly string[], hasRows: boolean): Promise<void> {
    const { rows } = await this.client.query<{ name: string }>(
      'SELECT migration_name AS name FROM _prisma_migrations WHERE finished_at IS NOT NULL',
    );
    this.deployed = rows.map(({ name }) => name).sort();
    this.refuseUnknown(wanted);
    if (hasRows || this.deployed.some((name) => !wanted.includes(name))) {
      await this.dropObjectsOf(this.deployed);
      await this.advanceTo(wanted);
    }
    this.applied = wanted;
  }

  isBehind(wanted: readonly string[]): boolean {
    return wanted.some((name) => !this.applied.includes(name));
  }

  /** Runs the migrations that `rewindTo` undid: those in `wanted`, or all. */
  async advanceTo(wanted = this.deployed): Promise<void> {
    this.refuseUnknown(wanted);
    const due = this.deployed.filter((name) => wanted.includes(name) && !this.applied.includes(name));
    await this.apply(due);
    this.applied = [...this.applied, ...due];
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

  private refuseUnknown(wanted: readonly string[]): void {
    const unknown = wanted.find((name) => !this.deployed.includes(name));
    if (unknown !== undefined) {
      const message = `the backup needs migration ${unknown}: migrate this database with the release that took the backup, or a later one`;
      throw new DomainError('refused', 'OTHER_SCHEMA', message);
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
