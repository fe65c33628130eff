/**
 * Restores a platform backup and its journal into an empty database in one transaction. All earlier leases become
 * invalid, and no steps run on a cluster until an operator releases it.
 */
import { Client } from 'pg';
import { DomainError } from '../../../domain/shared/errors';
import type { RestoredRecords } from '../../../reconcile/ports/platform-records';
import {
  readHead,
  readLines,
  type JournalPosition,
  type RecordLine,
} from '../../../reconcile/backup/platform-records-format';
import type { AuditArchive } from '../../../reconcile/backup/audit-archive';
import type { WholeFile } from '../../../reconcile/backup/platform-archive';
import type { Revocations } from '../../../reconcile/ports/journal-checks';
import { buildAuditIndexes } from '../../../database/statements/audit-indexes';
import { NOT_KEPT } from './export-platform-records';
import { lockDrillMark, markAsDrill } from './mark-drill';
import { repeatRevocations } from './repeat-revocations';
import { MIGRATIONS_DIR, MigrationReplay } from './replay-migrations';
import { RESTORE_STEP, startEpoch, type Execute } from './start-epoch';

/** The name of the sessions of `quorate-admin`, which may be connected during its own restore. */
export const ADMIN_SESSION = 'quorate-admin';

const ROWS_AT_ONCE = 500;
const BYTES_AT_ONCE = 4 * 1024 * 1024;

export interface ImportTarget {
  readonly ownerUrl: string;
  readonly migrationsDir?: string;
  /** Discards the database's contents, instead of refusing one that is not empty. */
  readonly replaces?: boolean;
  /** Those of other timelines, which hold after the restore too. */
  readonly revocations?: readonly Revocations[];
  /** Makes the database a recovery drill for good. */
  readonly isDrill?: boolean;
}

export interface JournalSource {
  readonly read: (from: JournalPosition) => AsyncIterable<WholeFile>;
  /** Restores even if records are missing or damaged. */
  readonly allowGaps: boolean;
}

export interface AuditSource {
  readonly archive: Pick<AuditArchive, 'expand'>;
  /** Restores even if ranges are missing or damaged. */
  readonly allowGaps: boolean;
}

/** @throws DomainError `refused` if there are any gaps. */
export function refuseGaps(what: 'the journal' | 'the audit log', gaps: readonly string[]): void {
  if (gaps.length > 0) {
    const lost = what === 'the journal' ? 'changes' : 'entries';
    const message = `${what} is incomplete, so nothing was restored:\n  ${gaps.join('\n  ')}\nRecover those files, or accept the loss of their ${lost} with --allow-gaps.`;
    throw new DomainError('refused', 'RECORDS_CUT', message);
  }
}

/**
 * Restores a platform backup and replays the journal over it. Throws `refused` if the database is older than the backup,
 * is not empty or is in use, or if the journal or the audit log has gaps.
 */
export async function importPlatformRecords(
  {
    ownerUrl,
    migrationsDir = MIGRATIONS_DIR,
    replaces = false,
    revocations = [],
    isDrill = false,
  }: ImportTarget,
  source: AsyncIterable<Uint8Array>,
  journal?: JournalSource,
  audit?: AuditSource,
): Promise<RestoredRecords> {
  const client = new Client({ connectionString: ownerUrl, application_name: 'quorate-restore' });
  await client.connect();
  const lines = readLines(source);
  try {
    await client.query('BEGIN');
    if (isDrill) {
      await lockDrillMark(client);
    }
    await refuseInUse(client);
    if (!replaces) {
      await unguarded(client, () => refuseFilled(client));
    }
    const head = await readHead(lines);
    const migrations = new MigrationReplay(client, migrationsDir);
    await migrations.rewindTo(head.migrations, replaces);
    const { rows, auditGaps } = await load(client, lines, audit);
    const entries = head.journal && journal ? journal.read(head.journal) : [];
    const { records, until = head.at, gaps } = await replay(client, migrations, entries);
    refuseGaps('the journal', journal?.allowGaps === true ? [] : gaps);
    await migrations.advanceTo();
    await buildAuditIndexes(client, { isConcurrent: false });
    const isWhole = head.journal !== undefined && journal !== undefined && gaps.length === 0;
    const execute: Execute = (statement, values) => client.query(statement, [...values]);
    await unguarded(client, async () => {
      for (const ofTimeline of revocations) {
        await repeatRevocations(execute, ofTimeline);
      }
      await startEpoch(execute, {
        step: RESTORE_STEP,
        until,
        isIncomplete: !isWhole,
        published: head.published,
      });
      if (isDrill) {
        await markAsDrill(client);
      }
      await client.query('DELETE FROM journal_outbox');
    });
    await client.query('COMMIT');
    return {
      backupAt: new Date(head.at),
      rows,
      records,
      until: new Date(until),
      gaps: [...auditGaps, ...gaps],
    };
  } finally {
    await client.end();
    await lines.return(undefined);
  }
}

/** Loads a backup's own rows and those of its audit ranges. */
async function load(
  client: Client,
  lines: AsyncIterable<RecordLine>,
  audit: AuditSource | undefined,
): Promise<{ rows: number; auditGaps: string[] }> {
  const auditGaps: string[] = [];
  const expanded = audit?.archive.expand(lines, (gap) => auditGaps.push(gap)) ?? lines;
  const rows = await unguarded(client, () => fill(new Batch(client), expanded));
  refuseGaps('the audit log', audit?.allowGaps === true ? [] : auditGaps);
  return { rows, auditGaps };
}

/** Applies journal records in order, each to the schema that it was written with. */
async function replay(
  client: Client,
  migrations: MigrationReplay,
  entries: AsyncIterable<WholeFile> | Iterable<WholeFile>,
): Promise<{ records: number; until: string | undefined; gaps: string[] }> {
  const gaps: string[] = [];
  let records = 0;
  let until = undefined as string | undefined;
  let guard = await liftGuards(client);
  for await (const entry of entries) {
    if ('gap' in entry) {
      gaps.push(entry.gap);
      continue;
    }
    const lines = readLines([entry.content]);
    const head = await readHead(lines);
    if (migrations.isBehind(head.migrations)) {
      await guard();
      await migrations.advanceTo(head.migrations);
      guard = await liftGuards(client);
    }
    // After a gap, a row that was deleted in the missing record may still hold a unique name.
    const conflict = (table: string): unknown =>
      gaps.push(`${entry.name} has a row of ${table} that conflicts with an older one`);
    await fill(new Batch(client, conflict), lines);
    records = records + 1;
    until = head.at;
  }
  await guard();
  return { records, until, gaps };
}

async function fill(batch: Batch, lines: AsyncIterable<RecordLine>): Promise<number> {
  let rows = 0;
  for await (const line of lines) {
    if ('row' in line) {
      rows += 1;
      // An older release that runs on this schema also exports the journal's own tables.
      await (NOT_KEPT.includes(line.table) ? undefined : batch.add(line));
    } else if (line.is === 'end' && line.rows === rows) {
      await batch.write();
      return rows;
    }
  }
  throw new DomainError('refused', 'RECORDS_CUT', 'the backup is truncated');
}

type RowLine = Extract<RecordLine, { row: string }>;

class Batch {
  private lines: RowLine[] = [];
  private bytes = 0;

  constructor(
    private readonly client: Client,
    /** Is told of rows that violate a unique index, which are then skipped. Without it they fail the restore. */
    private readonly conflict?: (table: string) => unknown,
  ) {}

  async add(line: RowLine): Promise<void> {
    const [first = line] = this.lines;
    const isFull = this.lines.length >= ROWS_AT_ONCE || this.bytes >= BYTES_AT_ONCE;
    if (isFull || line.table !== first.table || line.is !== first.is) {
      await this.write();
    }
    this.lines.push(line);
    this.bytes += line.row.length;
  }

  async write(): Promise<void> {
    const { client, lines, conflict } = this;
    const [first] = lines;
    this.lines = [];
    this.bytes = 0;
    if (first === undefined) {
      return;
    }
    const name = client.escapeIdentifier(first.table);
    const given = `jsonb_populate_recordset(NULL::${name}, $1::jsonb)`;
    const values = [`[${lines.map(({ row }) => row).join(',')}]`];
    if (first.is === 'delete') {
      const key = Object.keys(JSON.parse(first.row) as object).map((column) =>
        client.escapeIdentifier(column),
      );
      await client.query(
        `DELETE FROM ${name} WHERE (${key.join()}) IN (SELECT ${key.join()} FROM ${given})`,
        values,
      );
      return;
    }
    const text = `INSERT INTO ${name} SELECT * FROM ${given} ${conflict ? 'ON CONFLICT DO NOTHING' : ''}`;
    if ((await client.query(text, values)).rowCount !== lines.length) {
      conflict?.(first.table);
    }
  }
}

async function refuseInUse(client: Client): Promise<void> {
  const { rowCount } = await client.query(
    `SELECT FROM pg_stat_activity
     WHERE datname = current_database() AND usename IN ('quorate_app', 'quorate_system') AND application_name <> $1`,
    [ADMIN_SESSION],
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

/** If `work` fails, the rollback restores the guards. */
async function unguarded<T>(client: Client, work: () => Promise<T>): Promise<T> {
  const guard = await liftGuards(client);
  const result = await work();
  await guard();
  return result;
}

/**
 * Lifts row-level security for the tables' owner, and disables triggers, whose effects are already in the restored rows.
 * @returns a function that restores both.
 */
async function liftGuards(client: Client): Promise<() => Promise<void>> {
  const forced = await forcedTables(client);
  await alter(client, forced, 'NO FORCE ROW LEVEL SECURITY, DISABLE TRIGGER USER');
  return () => alter(client, forced, 'FORCE ROW LEVEL SECURITY, ENABLE TRIGGER USER');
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
