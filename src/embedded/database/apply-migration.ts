/** Applies one migration without stalling the servers that use the database. */
import { setTimeout as sleep } from 'node:timers/promises';
import { DatabaseError, type Client } from 'pg';
import { errorMessage, StartError } from '../messages';
import type { Migration } from './migration-files';
import { recordStatement } from './migration-history';

/**
 * Every query of a table queues behind a migration that waits for its lock. This is below PostgreSQL's default
 * deadlock_timeout, so that in a deadlock the migration usually gives way first.
 */
const LOCK_TIMEOUT_MS = 500;
const PAUSE_STEP_MS = 500;
const MAX_PAUSE_MS = 5_000;
/** The SQLSTATEs lock_not_available and deadlock_detected. */
const GAVE_WAY = ['55P03', '40P01'];

interface LockHolder {
  readonly transaction: string;
  readonly session: string;
}

export async function applyMigration(
  client: Client,
  migration: Migration,
  say: (message: string) => void,
): Promise<void> {
  let said = '';
  for (let attempt = 1; !(await tryMigration(client, migration)); attempt += 1) {
    const before = await readLockHolders(client);
    await sleep(Math.min(attempt * PAUSE_STEP_MS, MAX_PAUSE_MS));
    const lasting = (await readLockHolders(client))
      .filter(({ transaction }) => before.some((holder) => holder.transaction === transaction))
      .map(({ session }) => session);
    const cause = lasting.length === 0 ? '' : `; long transactions hold locks: ${lasting.join(', ')}`;
    const message = `migration ${migration.name} could not get a lock, and retries until it does${cause}`;
    if (message !== said) {
      said = message;
      say(message);
    }
  }
}

/** Returns false if the migration gave way to another transaction. */
async function tryMigration(client: Client, migration: Migration): Promise<boolean> {
  try {
    // One simple query is one transaction, which ends without the client. A killed client thus leaves the migration and
    // its record, or neither, and no open transaction that holds locks.
    await client.query(
      `SET LOCAL lock_timeout = ${LOCK_TIMEOUT_MS}; ${migration.sql}\n; ${recordStatement(migration)}`,
    );
    return true;
  } catch (error) {
    if (error instanceof DatabaseError && GAVE_WAY.includes(error.code ?? '')) {
      return false;
    }
    const details = error instanceof DatabaseError ? [error.detail, error.hint] : [];
    const reason = [`${errorMessage(error)}.`, ...details].filter((part) => part !== undefined).join(' ');
    throw new StartError(
      `migration ${migration.name}: ${reason} No migration is left half applied. Correct the cause, and run the migrations again.`,
      { cause: error },
    );
  }
}

async function readLockHolders(client: Client): Promise<LockHolder[]> {
  const { rows } = await client.query<LockHolder>(
    `SELECT DISTINCT l.virtualtransaction AS transaction,
            concat_ws(' ', nullif(a.application_name, ''), '(pid ' || a.pid || ')') AS session
     FROM pg_locks l JOIN pg_stat_activity a USING (pid)
     WHERE l.locktype = 'relation' AND l.granted AND a.datname = current_database() AND a.pid <> pg_backend_pid()
     ORDER BY 2`,
  );
  return rows;
}
