/** The `doctor` check for clusters whose health nobody watches. */
import { counted } from '../../../domain/shared/counted';
import { firstFew } from '../../../domain/shared/first-few';
import { withClient } from '../database-checks';
import { ConfigError, type ConfigValues } from '../../../platform/config/config';

/** A cluster that is being created or deleted may have no machine to probe while its reconciles fail or are queued. */
const UNPROBED = `
  SELECT t.name || '/' || c.name AS name
  FROM clusters c JOIN tenants t ON t.id = c.tenant_id JOIN reconcile_keys k ON k.key = 'cluster:' || c.id
  WHERE (k.failures = 0 AND k.urgency <> 'bulk' OR c.verdict ->> 'reason' NOT IN ('Creating', 'Deleting')) AND verdict_is_stale(c.id)
  ORDER BY 1`;

export async function checkProbes(values: ConfigValues): Promise<void> {
  const { rows } = await withClient(values.DATABASE_SYSTEM_URL, (client) =>
    client.query<{ name: string }>(UNPROBED),
  );
  if (rows.length > 0) {
    const names = firstFew(rows.map(({ name }) => name));
    throw new ConfigError(
      `${counted(rows.length, 'cluster has', 'clusters have')} not been probed for 5 minutes: ${names}. Look for "reconcile failed" in the workers' logs; if there is none, add workers.`,
    );
  }
}
