/** How many PostgreSQL connections the servers can open. Each publishes its own number in `application_name`. */
import { randomBytes } from 'node:crypto';
import { ANY_SERVER, RELEASE_SUFFIX, SERVER_SESSION } from '../../database/other-releases';
import { withClient } from './database-checks';
import type { Config, ConfigValues } from '../../platform/config/config';

/** Sessions outside the pools, for notifications, locks and the system pool's reserve. */
const SESSIONS = { process: 3, worker: 10 };
/** A worker's pools for periodic jobs and metrics collection, and the reconcile queues' listeners. */
const QUEUE_CONNECTIONS = 3 + 3 + 2;

function connectionBudget(config: Config): number {
  const { DATABASE_POOL: pool, QUEUE_URL } = config.values;
  const queue = QUEUE_URL === undefined ? pool + QUEUE_CONNECTIONS : 0;
  return 2 * pool + SESSIONS.process + (config.has('worker') ? pool + SESSIONS.worker + queue : 0);
}

/** The `application_name` of one process. */
export const budgetName = (config: Config): string =>
  `${SERVER_SESSION} ${randomBytes(4).toString('hex')} max ${connectionBudget(config)}${RELEASE_SUFFIX}`;

const BUDGET = `
  WITH processes AS (
    SELECT DISTINCT application_name, substring(application_name FROM '${ANY_SERVER}max (\\d{1,4})\\M')::int AS budget
    FROM pg_stat_activity WHERE datname = current_database()
  )
  SELECT count(budget)::int AS processes, coalesce(sum(budget), 0)::int AS needed,
         current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int
           - coalesce(current_setting('reserved_connections', true)::int, 0) AS available
  FROM processes`;

/** Returns a warning. Behind a pooler, its own limits apply. */
export async function checkConnectionBudget(values: ConfigValues): Promise<string | undefined> {
  if (values.DATABASE_SYSTEM_DIRECT_URL !== undefined) {
    return undefined;
  }
  const { rows } = await withClient(values.DATABASE_SYSTEM_URL, (client) =>
    client.query<Record<'processes' | 'needed' | 'available', number>>(BUDGET),
  );
  const { processes = 0, needed = 0, available = 0 } = rows[0] ?? {};
  return needed > available
    ? `Under load, the connected servers (${processes}) can open ${needed} connections, and PostgreSQL allows ${available}. Raise max_connections or lower DATABASE_POOL; see docs/how-to/sizing.md.`
    : undefined;
}
