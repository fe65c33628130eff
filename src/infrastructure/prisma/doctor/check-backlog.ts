/** The `doctor` check for work that waits for a worker. */
import { BULK_WAITS_SINCE, URGENT_WAITS_SINCE } from '../../../database/statements/queue-classes';
import { counted } from '../../../domain/shared/counted';
import { withClient } from '../database-checks';
import type { ConfigValues } from '../../../platform/config/config';

const LATE_SECONDS = 30;

const WAITS = `
  SELECT is_bulk AS "isBulk", count(*)::int AS clusters, extract(epoch FROM now() - min(since))::int AS seconds
  FROM reconcile_keys k, LATERAL (VALUES (false, ${URGENT_WAITS_SINCE}), (true, ${BULK_WAITS_SINCE})) waits (is_bulk, since)
  WHERE since IS NOT NULL GROUP BY 1 ORDER BY 1`;

interface Wait {
  readonly isBulk: boolean;
  readonly clusters: number;
  readonly seconds: number;
}

export async function findBacklog(values: ConfigValues): Promise<string | undefined> {
  const { rows } = await withClient(values.DATABASE_SYSTEM_URL, (client) => client.query<Wait>(WAITS));
  const lines = rows.filter(({ seconds }) => seconds > LATE_SECONDS).map(describe);
  return lines.length === 0 ? undefined : lines.join('\n      ');
}

function describe({ isBulk, clusters, seconds }: Wait): string {
  const waiting = `${counted(clusters, 'cluster')}, the oldest for ${seconds} seconds`;
  return isBulk
    ? `Creations, upgrades or deletions are queued for ${waiting}. Running clusters go first; more workers would shorten the queue.`
    : `Checks or repairs wait for ${waiting}. Add a worker, or give the workers more CPU.`;
}
