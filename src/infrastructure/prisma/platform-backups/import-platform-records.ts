/**
 * Restores a platform backup into an empty database in one transaction. All earlier leases become invalid, and no steps
 * run on a cluster until an operator releases it.
 */
import { Client } from 'pg';
import { DomainError } from '../../../domain/shared/errors';
import type { RestoredRecords } from '../../../reconcile/ports/platform-records';
import { readLines, type RecordLine, type RecordsHead } from './platform-records-format';
import { MIGRATIONS_DIR, MigrationReplay } from './replay-migrations';

const ROWS_AT_ONCE = 500;
const BYTES_AT_ONCE = 4 * 1024 * 1024;

/** A restore adds this to fencing tokens and sequences, to exceed every value that was issued since the backup. */
const EPOCH = String(2n ** 32n);

/** Statements that invalidate leases, sessions and cached state after a platform restore. $1 is the time of the backup. */
const NEW_EPOCH: readonly string[] = [
  // Keep each lease's owner, so that the next worker sees a takeover and closes the unfinished steps in the journal.
  `UPDATE reconcile_keys SET fence = fence + ${EPOCH}, lease_expires_at = '-infinity', due_at = now(), failures = 0`,
  // A lease without an owner or an expiry stops provider agents from acting on the restored machine requests.
  `UPDATE machine_requests SET fencing_token = fencing_token + ${EPOCH}, lease_holder = NULL, lease_expires_at = '9999-12-31Z'`,
  `UPDATE backup_schedules SET claimed_by = NULL, claimed_until = NULL`,
  // Machine configs may have changed since the backup, so send them all again. An identical config changes nothing.
  `UPDATE machines SET facts_at = NULL, missing_since = NULL, config_change = NULL, config_hash = CASE WHEN config_hash IS NOT NULL THEN 'unknown' END`,
  // Revoke all logins and sessions, or those that ended after the backup would be valid again.
  `UPDATE api_tokens SET revoked_at = now() WHERE subject IS NOT NULL AND revoked_at IS NULL`,
  `DELETE FROM browser_sessions`,
  `DELETE FROM backup_downloads`,
  `UPDATE support_sessions SET ended_at = now(), ended_by = 'restore' WHERE ended_at IS NULL`,
  `UPDATE clusters SET recovery = jsonb_build_object('at', now(), 'backupAt', $1::text)`,
];

export interface ImportTarget {
  readonly ownerUrl: string;
  readonly migrationsDir?: string;
}

/** Restores a platform backup. Throws `refused` if the database is older than the backup, is not empty, or is in use. */
export async function importPlatformRecords(
  { ownerUrl, migrationsDir = MIGRATIONS_DIR }: ImportTarget,
  source: AsyncIterable<Uint8Array>,
): Promise<RestoredRecords> {
  const client = new Client({ connectionString: ownerUrl, application_name: 'quorate-restore' });
  await client.connect();
  const lines = readLines(source);
  try {
    await client.query('BEGIN');
    await refuseInUse(client);
    await withoutRowSecurity(client, () => refuseFilled(client));
    const head = await readHead(lines);
    const migrations = new MigrationReplay(client, migrationsDir);
    const later = await migrations.rewindTo(head.migrations);
    const rows = await withoutRowSecurity(client, () => fill(client, lines));
    await migrations.apply(later);
    await withoutRowSecurity(client, async () => {
      for (const statement of NEW_EPOCH) {
        await client.query(statement, statement.includes('$1') ? [head.at] : []);
      }
    });
    // Force watches from before the restore to list again.
    await client.query(
      `SELECT setval('outbox_published_seq', $1::bigint + ${EPOCH}), setval('outbox_pruned_seq', $1::bigint + ${EPOCH})`,
      [head.published],
    );
    await client.query('COMMIT');
    return { backupAt: new Date(head.at), rows };
  } finally {
    await client.end();
    await lines.return(undefined);
  }
}

async function readHead(lines: AsyncGenerator<RecordLine>): Promise<RecordsHead> {
  const first = await lines.next();
  if (first.done === true || first.value.is !== 'head') {
    throw new DomainError('refused', 'RECORDS_UNREADABLE', 'the backup has no header');
  }
  return first.value.head;
}

async function fill(client: Client, lines: AsyncIterable<RecordLine>): Promise<number> {
  let rows = 0;
  const batch = new Batch(client);
  for await (const line of lines) {
    if (line.is === 'row') {
      rows += 1;
      await batch.add(line.table, line.row);
    } else if (line.is === 'end' && line.rows === rows) {
      await batch.write();
      return rows;
    }
  }
  throw new DomainError('refused', 'RECORDS_CUT', 'the backup is truncated');
}

class Batch {
  private table = '';
  private rows: string[] = [];
  private bytes = 0;

  constructor(private readonly client: Client) {}

  async add(table: string, row: string): Promise<void> {
    if (table !== this.table || this.rows.length >= ROWS_AT_ONCE || this.bytes >= BYTES_AT_ONCE) {
      await this.write();
    }
    this.table = table;
    this.rows.push(row);
    this.bytes += row.length;
  }

  async write(): Promise<void> {
    if (this.rows.length > 0) {
      const name = this.client.escapeIdentifier(this.table);
      const text = `INSERT INTO ${name} SELECT * FROM jsonb_populate_recordset(NULL::${name}, $1::jsonb)`;
      await this.client.query(text, [`[${this.rows.join(',')}]`]);
    }
    this.rows = [];
    this.bytes = 0;
  }
}

async function refuseInUse(client: Client): Promise<void> {
  const { rowCount } = await client.query(
    `SELECT FROM pg_stat_activity WHERE datname = current_database() AND usename IN ('quorate_app', 'quorate_system')`,
  );
  if (rowCount !== null && rowCount > 0) {
    throw new DomainError(
      'refused',
      'DATABASE_IN_USE',
      'Quorate processes are connected to this database: stop them all first',
    );
  }
}

async function refuseFilled(client: Client): Promise<void> {
  const { rows } = await client.query<{ count: number }>('SELECT count(*)::int AS count FROM tenants');
  if (rows[0]?.count !== 0) {
    throw new DomainError(
      'refused',
      'DATABASE_NOT_EMPTY',
      'the database already has tenants: restore into a new one, migrated but not seeded',
    );
  }
}

/** Runs `work` with row-level security lifted for the tables' owner. If `work` fails, the rollback restores it. */
async function withoutRowSecurity<T>(client: Client, work: () => Promise<T>): Promise<T> {
  const forced = await forcedTables(client);
  await alter(client, forced, 'NO FORCE ROW LEVEL SECURITY');
  const result = await work();
  await alter(client, forced, 'FORCE ROW LEVEL SECURITY');
  return result;
}

async function forcedTables(client: Client): Promise<string[]> {
  const { rows } = await client.query<{ name: string }>(
    `SELECT relname AS name FROM pg_class WHERE relnamespace = 'public'::regnamespace AND relforcerowsecurity`,
  );
  return rows.map(({ name }) => client.escapeIdentifier(name));
}

async function alter(client: Client, tables: readonly string[], what: string): Promise<void> {
  await client.query(tables.map((table) => `ALTER TABLE ${table} ${what}`).join(';'));
}
