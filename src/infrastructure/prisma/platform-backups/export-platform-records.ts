import { Client } from 'pg';
import { DomainError } from '../../../domain/shared/errors';
import {
  deleteLine,
  endLine,
  headLine,
  rangeLine,
  rowLine,
  type RecordsHead,
} from '../../../reconcile/backup/platform-records-format';
import {
  PlatformRecords,
  type AuditRange,
  type ChangedRows,
  type InstallationSummary,
  type StoredRange,
} from '../../../reconcile/ports/platform-records';
import { KEEP_ALIVE } from '../../../database/prisma/end-silent-connections';
import type { SystemPrisma } from '../../../database/prisma/prisma-clients';
import { isIntact, RANGES, rowsOf, type AnyRange } from './audit-ranges';

/**
 * Tables left out of a platform backup. The outbox is not needed, because watchers list again after a restore, and the
 * journal starts over. Metrics history would be most of every backup.
 */
export const NOT_KEPT: readonly string[] = [
  '_prisma_migrations',
  'outbox',
  'journal_outbox',
  'link_replicas',
  'login_codes',
  'job_runs',
  'kubernetes_audit_batches',
  'kubernetes_audit_losses',
  'webhook_deliveries',
  'notification_cursor',
  'journal_state',
  'journal_check',
  'cluster_monitors',
  'cluster_samples',
];
const AUDIT_TABLE = 'audit_events';
const ROWS_AT_ONCE = 200;
/** A worker that hangs while it writes a record loses the journal's lock after this time. */
const HUNG = '5min';

/**
 * Snapshots start under a lock on journal_state, so the numbers of backups and records follow the order of their contents.
 * LOCK is the one way to wait for a lock before the snapshot starts.
 */
export const LOCK = 'LOCK journal_state IN EXCLUSIVE MODE';
/** A failover loses the newest transactions first, so those are enough to notice it. */
const CHANGES_NAMED = 500;
const inUtc = (time: string): string =>
  `to_char(${time} AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"')`;
/**
 * Reconciles commit asynchronously. This write waits until their commits are on disk and on a synchronous standby, or an
 * ordinary crash or failover could lose a change that the journal has.
 */
const MAKE_DURABLE = 'UPDATE journal_check SET id = id';
const LOSS = '(SELECT loss FROM journal_check)';
const headWith = (number: string): string => `
  SELECT ${inUtc('clock_timestamp()')} AS at,
         ARRAY(SELECT migration_name::text FROM _prisma_migrations WHERE finished_at IS NOT NULL ORDER BY 1) AS migrations,
         (SELECT last_value::text FROM outbox_published_seq) AS published,
         json_build_object('timeline', timeline, 'number', ${number}, 'previous', last_number) AS journal,
         (SELECT id FROM tenants WHERE kind = 'platform') AS installation,
         ARRAY(SELECT DISTINCT ${inUtc('changed_at')}
               FROM (SELECT changed_at FROM journal_outbox ORDER BY id DESC LIMIT ${CHANGES_NAMED}) newest) AS transactions,
         ${LOSS} AS loss
  FROM journal_state`;
const TABLES = `
  SELECT relname AS name, has_table_privilege(c.oid, 'SELECT') AS readable,
         (SELECT string_agg('k.' || quote_ident(attname), ',') FROM pg_index JOIN pg_attribute ON attrelid = indrelid
          WHERE indrelid = c.oid AND indisprimary AND attnum = ANY (indkey)) AS key
  FROM pg_class c WHERE relnamespace = 'public'::regnamespace AND relkind = 'r' AND`;

interface Table {
  readonly name: string;
  readonly readable: boolean;
  /** The primary key's columns, as an SQL list for the alias `k`. */
  readonly key: string;
}

/** A query whose rows become lines of a backup or record. */
interface Part {
  readonly table: string;
  readonly from: string;
  readonly line: typeof rowLine;
}

/** Exports the platform's rows as JSON from one repeatable-read snapshot, without needing pg_dump. */
export class PgPlatformRecords extends PlatformRecords {
  constructor(
    private readonly url: string,
    private readonly prisma: SystemPrisma,
    private readonly sessionName = 'quorate-backup',
  ) {
    super();
  }

  async *export(stored: readonly StoredRange[] = []): AsyncGenerator<Uint8Array> {
    const client = await this.connect();
    try {
      await client.query(`BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; SAVEPOINT locked; ${LOCK}`);
      const head = await readHead(client, '(SELECT last_value FROM journal_number_seq)');
      // This releases the lock and keeps the snapshot.
      await client.query('ROLLBACK TO locked');
      // The list of tables comes from the database, so that a new table cannot be missed.
      const tables = await tablesOf(client, 'relname <> ALL($1)', [NOT_KEPT]);
      const names = new Map(stored.map((range) => [identityOf(range), range.name]));
      const { rows: ranges } = await client.query<AnyRange>(RANGES);
      const unstored = rowsOf(
        client.escapeLiteral(JSON.stringify(ranges.filter((range) => !names.has(identityOf(range))))),
      );
      const parts = tables.map(({ name }) => ({
        table: name,
        from: name === AUDIT_TABLE ? unstored : client.escapeIdentifier(name),
        line: rowLine,
      }));
      const named = ranges.flatMap((range) => names.get(identityOf(range)) ?? []).map(rangeLine);
      yield* linesOf(client, headLine(head) + named.join(''), parts, named.length);
    } finally {
      await client.end();
    }
  }

  async listAuditRanges(): Promise<AuditRange[]> {
    const ranges = await this.prisma.$queryRawUnsafe<AnyRange[]>(RANGES);
    return ranges.filter((range): range is AuditRange => range.hash !== null);
  }

  async exportAuditRange(range: AuditRange): Promise<Uint8Array | undefined> {
    const found = await this.prisma.$queryRawUnsafe<{ row: string }[]>(
      `SELECT to_jsonb(t)::text AS row FROM ${rowsOf('$1')} t ORDER BY seq`,
      JSON.stringify([range]),
    );
    const rows = found.map(({ row }) => row);
    return isIntact(range, rows)
      ? Buffer.from(rows.map((row) => rowLine(AUDIT_TABLE, row)).join('') + endLine(rows.length))
      : undefined;
  }

  async takeChanges(store: (changes: ChangedRows) => Promise<void>): Promise<void> {
    const client = await this.connect();
    try {
      await client.query(
        `BEGIN ISOLATION LEVEL REPEATABLE READ; SET LOCAL idle_in_transaction_session_timeout = '${HUNG}'; ${LOCK}`,
      );
      const position = await readHead(client, `nextval('journal_number_seq')`);
      await this.prisma.$executeRawUnsafe(MAKE_DURABLE);
      const tables = await tablesOf(client, 'relname IN (SELECT table_name FROM journal_outbox)');
      const head = headLine(position, 'journal');
      const parts = tables.flatMap((table) => changesOf(client, table));
      await store({ ...position.journal, head, lines: linesOf(client, head, parts) });
      // Changes that were committed since the snapshot are invisible here, and stay for the next record.
      await client.query(
        `DELETE FROM journal_outbox; UPDATE journal_state SET last_number = currval('journal_number_seq'); COMMIT`,
      );
    } finally {
      await client.end();
    }
  }

  async backlogSeconds(): Promise<number | undefined> {
    const [oldest] = await this.prisma.$queryRaw<{ seconds: number }[]>`
      SELECT extract(epoch FROM now() - changed_at)::float8 AS seconds FROM journal_outbox ORDER BY id LIMIT 1`;
    return oldest?.seconds;
  }

  async summarize(): Promise<InstallationSummary> {
    const [summary] = await this.prisma.$queryRaw<[InstallationSummary]>`
      SELECT timeline::text, coalesce((SELECT created_at FROM tenants WHERE kind = 'platform'), now()) AS "installedAt",
             NOT EXISTS (SELECT FROM clusters) AND NOT EXISTS (SELECT FROM etcd_backups) AS "isEmpty"
      FROM journal_state`;
    return summary;
  }

  private async connect(): Promise<Client> {
    const options = { application_name: this.sessionName, connectionTimeoutMillis: 10_000, ...KEEP_ALIVE };
    const client = new Client({ connectionString: this.url, ...options });
    // If the connection is lost while the store is written, the next statement reports it.
    await client.on('error', () => undefined).connect();
    return client;
  }
}

const identityOf = ({ tenantId, last, hash }: AnyRange): string => [tenantId, last, hash].join();

async function readHead(client: Client, number: string): Promise<Required<RecordsHead>> {
  const { rows } = await client.query(headWith(number));
  return rows[0] as Required<RecordsHead>;
}

async function tablesOf(client: Client, where: string, values: unknown[] = []): Promise<Table[]> {
  const { rows } = await client.query<Table>(`${TABLES} ${where} ORDER BY 1`, values);
  const closed = rows.filter(({ readable }) => !readable).map(({ name }) => name);
  if (closed.length > 0) {
    const message = `the database role quorate_system cannot read ${closed.join(', ')}: a backup would be incomplete`;
    throw new DomainError('refused', 'RECORDS_CLOSED', message);
  }
  return rows;
}

/** All changed keys come before the rows that still exist, because a new row may reuse a unique name of a deleted one. */
function changesOf(client: Client, { name: table, key }: Table): Part[] {
  const name = client.escapeIdentifier(table);
  const keys = `SELECT DISTINCT ${key} FROM journal_outbox o, jsonb_populate_record(NULL::${name}, o.key) k
                WHERE o.table_name = ${client.escapeLiteral(table)}`;
  return [
    { table, from: `(${keys})`, line: deleteLine },
    { table, from: `(SELECT * FROM ${name} k WHERE (${key}) IN (${keys}))`, line: rowLine },
  ];
}

/** @param counted the lines in `head` that follow the header. */
async function* linesOf(
  client: Client,
  head: string,
  parts: readonly Part[],
  counted = 0,
): AsyncGenerator<Uint8Array> {
  yield Buffer.from(head);
  let count = counted;
  for (const { table, from, line } of parts) {
    await client.query(
      `CLOSE ALL; DECLARE kept NO SCROLL CURSOR FOR SELECT to_jsonb(t)::text AS row FROM ${from} t`,
    );
    for (let fetched = ROWS_AT_ONCE; fetched === ROWS_AT_ONCE; count += fetched) {
      const { rows } = await client.query<{ row: string }>(`FETCH ${ROWS_AT_ONCE} FROM kept`);
      fetched = rows.length;
      yield Buffer.from(rows.map(({ row }) => line(table, row)).join(''));
    }
  }
  yield Buffer.from(endLine(count));
}
