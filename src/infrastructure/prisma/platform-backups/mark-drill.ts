/** Makes a database a recovery drill, in the transaction of its restore. */
import type { Client } from 'pg';
import { DomainError } from '../../../domain/shared/errors';

/**
 * Call it before looking for other sessions. A process that connects later then waits for the restore, and finds the mark.
 * Throws `refused` if the schema has no place for the mark.
 */
export async function lockDrillMark(client: Client): Promise<void> {
  if ((await client.query(`SELECT WHERE to_regclass('recovery_drill') IS NULL`)).rowCount !== 0) {
    const message = 'this schema has no drill mode: migrate the database with this release first';
    throw new DomainError('refused', 'OTHER_SCHEMA', message);
  }
  await client.query('LOCK recovery_drill');
}

/** A release without drill mode neither starts nor backs up the database unless it can read the migrations. */
export async function markAsDrill(client: Client): Promise<void> {
  await client.query('INSERT INTO recovery_drill DEFAULT VALUES');
  await client.query('REVOKE SELECT ON _prisma_migrations FROM quorate_system');
}
