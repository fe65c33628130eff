/** The `doctor` checks of the database's roles and its disk. */
import { ConfigError, type ConfigValues } from '../../../platform/config/config';
import { isDatabaseFull } from '../../../platform/unwritable-database';
import { withClient } from '../database-checks';

export async function checkLogin(url: string, isSystem: boolean): Promise<void> {
  const { rows } = await withClient(url, (client) =>
    client.query<{ seesAll: boolean }>(
      `SELECT rolsuper OR rolbypassrls OR coalesce(pg_has_role(to_regrole('quorate_system'), 'USAGE'), false) AS "seesAll"
       FROM pg_roles WHERE rolname = current_user`,
    ),
  );
  if (rows[0]?.seesAll !== isSystem) {
    throw new ConfigError(
      isSystem
        ? 'This role cannot work across tenants. Log in as quorate_system.'
        : "This role sees every tenant's rows. Log in as quorate_app.",
    );
  }
}

/** Writes a few pages and rolls back. The queue's check reports any other reason for which that fails. */
export async function checkDisk({ DATABASE_SYSTEM_URL }: ConfigValues): Promise<void> {
  const write = 'BEGIN; CREATE TABLE bullmq.doctor AS SELECT generate_series(1, 1000); ROLLBACK';
  await withClient(DATABASE_SYSTEM_URL, (client) => client.query(write)).catch((error: unknown) => {
    if (isDatabaseFull(error)) {
      throw error;
    }
  });
}

export const checkQueueSchema = (url: string): Promise<unknown> =>
  withClient(url, (client) => client.query('BEGIN; CREATE TABLE bullmq.doctor (); ROLLBACK'));
