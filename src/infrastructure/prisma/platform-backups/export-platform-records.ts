import { Client } from 'pg';
import { DomainError } from '../../../domain/shared/errors';
import { PlatformRecords } from '../../../reconcile/ports/platform-records';
import { endLine, headLine, rowLine } from './platform-records-format';

/**
 * Tables left out of a platform backup. The outbox is not needed, because watchers list again after a restore. Metrics
 * history would be most of every backup.
 */
export const NOT_KEPT = ['_prisma_migrations', 'outbox', 'cluster_monitors', 'cluster_samples'] as const;
const ROWS_AT_ONCE = 200;

const HEAD = `
  SELECT to_char(now() AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"') AS at,
         (SELECT last_value::text FROM outbox_published_seq) AS published,
         ARRAY(SELECT migration_name::text FROM _prisma_migrations WHERE finished_at IS NOT NULL ORDER BY 1) AS migrations`;
const TABLES = `
  SELECT relname AS name, has_table_privilege(oid, 'SELECT') AS readable FROM pg_class
  WHERE relnamespace = 'public'::regnamespace AND relkind = 'r' AND relname <> ALL($1) ORDER BY 1`;

interface Table {
  readonly name: string;
  readonly readable: boolean;
}

/** Exports the platform's rows as JSON from one repeatable-read snapshot, without needing pg_dump. */
export class PgPlatformRecords extends PlatformRecords {
  constructor(private readonly url: string) {
    super();
  }

  async *export(): AsyncGenerator<Uint8Array> {
    const client = new Client({ connectionString: this.url, application_name: 'quorate-backup' });
    await client.connect();
    try {
      await client.query('BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY');
      const { rows: heads } = await client.query<{ at: string; published: string; migrations: string[] }>(
        HEAD,
      );
      const [head = { at: '', published: '0', migrations: [] }] = heads;
      yield Buffer.from(headLine(head));
      let rows = 0;
      for (const table of await tablesOf(client)) {
        for await (const texts of rowsOf(client, table)) {
          rows += texts.length;
          yield Buffer.from(texts.map((text) => rowLine(table, text)).join(''));
        }
      }
      yield Buffer.from(endLine(rows));
    } finally {
      await client.end();
    }
  }
}

/** Reads the list of tables to back up from the database, so that a new table cannot be missed. */
async function tablesOf(client: Client): Promise<string[]> {
  const { rows } = await client.query<Table>(TABLES, [NOT_KEPT]);
  const closed = rows.filter(({ readable }) => !readable).map(({ name }) => name);
  if (closed.length > 0) {
    const message = `the database role quorate_system cannot read ${closed.join(', ')}: a backup would be incomplete`;
    throw new DomainError('refused', 'RECORDS_CLOSED', message);
  }
  return rows.map(({ name }) => name);
}

async function* rowsOf(client: Client, table: string): AsyncGenerator<string[]> {
  const name = client.escapeIdentifier(table);
  await client.query(`DECLARE kept NO SCROLL CURSOR FOR SELECT to_jsonb(t)::text AS row FROM ${name} t`);
  for (;;) {
    const { rows } = await client.query<{ row: string }>(`FETCH ${ROWS_AT_ONCE} FROM kept`);
    if (rows.length === 0) {
      break;
    }
    yield rows.map(({ row }) => row);
  }
  await client.query('CLOSE kept');
}
