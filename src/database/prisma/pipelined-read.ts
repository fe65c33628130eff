import type { Connection, Pool, QueryResult } from 'pg';
import type { Prisma } from '../../generated/prisma/client';
import type { StatementNamer } from './statement-names';

const ignore = (): void => undefined;

/**
 * Sends two statements in one write, and returns the rows of the second. PostgreSQL runs all messages before a Sync in
 * one transaction and answers them together, and it skips the query if the setup fails. The pool must be in pipeline
 * mode, so that the query's messages directly follow those of the setup.
 */
export async function pipelinedRead<Row>(
  pool: Pool,
  setup: Prisma.Sql,
  { text, values }: Prisma.Sql,
  nameOf?: StatementNamer,
): Promise<Row[]> {
  const query = { text, values, name: nameOf?.({ sql: text, args: values }) ?? '', queryMode: 'extended' };
  const client = await pool.connect();
  const { connection } = client;
  // A lost connection also fails the query, which reports it.
  client.on('error', ignore);
  try {
    connection.stream.cork();
    sendWithoutSync(connection, setup);
    // pg reports the results of both statements as those of the query.
    const sent = client.query(query) as unknown as Promise<[QueryResult, QueryResult]>;
    connection.stream.uncork();
    const [, { rows }] = await sent;
    client.off('error', ignore);
    client.release();
    return rows as Row[];
  } catch (error) {
    // Closing the connection leaves no doubt about its transaction, or about the statements that it has prepared.
    client.release(true);
    throw error;
  }
}

function sendWithoutSync(connection: Connection, { text, values }: Prisma.Sql): void {
  connection.parse({ name: '', text, types: [] }, true);
  connection.bind({ values: values.map(String) }, true);
  connection.describe({ type: 'P' }, true);
  connection.execute({}, true);
}
