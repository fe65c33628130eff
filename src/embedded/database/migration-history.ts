/** The record of applied migrations. Its table and lock are those of Prisma's schema engine, which earlier releases ran. */
import { createHash, randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { escapeLiteral, type Client } from 'pg';
import { StartError } from '../messages';
import type { Migration } from './migration-files';

const PRISMA_LOCK = 72707369;
const POLL_MS = 250;

const CREATE_TABLE = `
  CREATE TABLE _prisma_migrations (
    id varchar(36) PRIMARY KEY,
    checksum varchar(64) NOT NULL,
    finished_at timestamptz,
    migration_name varchar(255) NOT NULL,
    logs text,
    rolled_back_at timestamptz,
    started_at timestamptz NOT NULL DEFAULT now(),
    applied_steps_count integer NOT NULL DEFAULT 0
  )`;

export type Outcome = 'applied' | 'rolled-back';

interface Attempt {
  readonly name: string;
  readonly checksum: string;
  readonly isFinished: boolean;
  readonly steps: number;
  readonly logs: string | null;
}

/** Waits for other runs, including a killed one whose last migration PostgreSQL is still executing. */
export async function lockHistory(client: Client, say: (message: string) => void): Promise<void> {
  // If this host fails, its session must not keep the lock until TCP notices.
  await client.query(`SET idle_session_timeout = '1min'`);
  const tryLock = async (): Promise<boolean> =>
    (await client.query(`SELECT WHERE pg_try_advisory_lock(${PRISMA_LOCK})`)).rowCount === 1;
  if (await tryLock()) {
    return;
  }
  say('waiting for another run of the migrations to end');
  while (!(await tryLock())) {
    await sleep(POLL_MS);
  }
}

/** Returns the migrations to apply, after settling any that an earlier release left unfinished. */
export async function findPending(
  client: Client,
  migrations: readonly Migration[],
  say: (message: string) => void,
): Promise<Migration[]> {
  await ensureTable(client);
  for (const attempt of (await readAttempts(client)).filter(({ isFinished }) => !isFinished)) {
    const outcome = outcomeOf(attempt);
    await recordOutcome(client, attempt.name, outcome);
    say(`an earlier run left migration ${attempt.name} unfinished; it is now recorded as ${outcome}`);
  }
  const checksums = new Map((await readAttempts(client)).map(({ name, checksum }) => [name, checksum]));
  const edited = migrations.filter(({ name, sql }) => {
    const checksum = checksums.get(name);
    return checksum !== undefined && !matches(sql, checksum);
  });
  if (edited.length > 0) {
    throw new StartError(
      `applied migrations were modified: ${edited.map(({ name }) => name).join(', ')}; restore prisma/migrations from the release that created the database and upgrade from there, or use an empty database`,
    );
  }
  return migrations.filter(({ name }) => !checksums.has(name));
}

/** The statement that records a migration as applied. It must run in the migration's transaction. */
export const recordStatement = ({ name, sql }: Migration): string => `
  INSERT INTO _prisma_migrations (id, migration_name, checksum, finished_at, applied_steps_count)
  VALUES ('${randomUUID()}', ${escapeLiteral(name)}, '${checksumOf(sql)}', clock_timestamp(), 1)`;

export async function recordOutcome(client: Client, name: string, outcome: Outcome): Promise<void> {
  const { rowCount } = await client.query(
    `UPDATE _prisma_migrations SET ${outcome === 'applied' ? 'finished_at' : 'rolled_back_at'} = now()
     WHERE migration_name = $1 AND finished_at IS NULL AND rolled_back_at IS NULL`,
    [name],
  );
  if (rowCount === 0) {
    throw new StartError(
      `there is no unfinished migration ${name}; "node tools/db.mjs deploy" names any that is`,
    );
  }
}

export async function ensureTable(client: Client): Promise<void> {
  const { rows } = await client.query<{ name: string }>(
    'SELECT tablename AS name FROM pg_tables WHERE schemaname = current_schema() ORDER BY 1',
  );
  if (rows.some(({ name }) => name === '_prisma_migrations')) {
    return;
  }
  if (rows[0] !== undefined) {
    throw new StartError(
      `the database has the table ${rows[0].name}, but no record of Quorate's migrations; use an empty database`,
    );
  }
  await client.query(CREATE_TABLE);
}

async function readAttempts(client: Client): Promise<Attempt[]> {
  const { rows } = await client.query<Attempt>(
    `SELECT migration_name AS name, checksum, finished_at IS NOT NULL AS "isFinished", applied_steps_count AS steps, logs
     FROM _prisma_migrations WHERE rolled_back_at IS NULL ORDER BY started_at`,
  );
  return rows;
}

/**
 * The schema engine wrote a row, ran the script as one transaction, and then counted a step or logged the error. Without
 * either, or after a lost connection, the script may have been committed or not.
 */
function outcomeOf({ name, steps, logs }: Attempt): Outcome {
  if (steps > 0) {
    return 'applied';
  }
  if (logs?.includes('Error querying the database: ERROR:') === true) {
    return 'rolled-back';
  }
  throw new StartError(
    `an earlier run was interrupted during migration ${name}, which was either applied whole or not at all. ` +
      `Check whether the database has a change of prisma/migrations/${name}/migration.sql. ` +
      `If it has, run "node tools/db.mjs resolve ${name} applied", and otherwise "node tools/db.mjs resolve ${name} rolled-back". ` +
      'Then run the migrations again.',
  );
}

const checksumOf = (sql: string): string => createHash('sha256').update(sql).digest('hex');

/** Git may have changed the line endings since. */
function matches(sql: string, checksum: string): boolean {
  const unix = sql.replaceAll('\r\n', '\n');
  return [sql, unix, unix.replaceAll('\n', '\r\n')].some((text) => checksumOf(text) === checksum);
}
