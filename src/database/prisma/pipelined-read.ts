import type { Pool, QueryResult } from 'pg';
import type { Prisma } from '../../generated/prisma/client';
import type { StatementNamer } from './statement-names';

const ignore = (): void => undefined;

/**
 * Sends a whole read-only transaction in one write, and returns the rows of its last statement. If an earlier one
 * fails, PostgreSQL runs no later one. The pool must be in pipeline mode.
 */
export async function pipelinedRead<Row>(
  pool: Pool,
  statements: readonly Prisma.Sql[],
  nameOf?: StatementNamer,
): Promise<Row[]> {
  const client = await pool.connect();
  const { stream } = client.connection;
  // A lost connection also fails each query, which reports it.
  client.on('error', ignore);
  stream.cork();
  const sent: Promise<QueryResult>[] = [
    client.query('BEGIN READ ONLY'),
    ...statements.map(({ text, values }) =>
      client.query({ text, values, name: nameOf?.({ sql: text, args: values }) ?? '' }),
    ),
    client.query('COMMIT'),
  ];
  stream.uncork();
  try {
    const results = await Promise.all(sent);
    client.off('error', ignore);
    client.release();
    return (results.at(-2)?.rows ?? []) as Row[];
  } catch (error) {
    // Closing the connection leaves no doubt about its transaction.
    client.release(true);
    throw error;
  }
}
