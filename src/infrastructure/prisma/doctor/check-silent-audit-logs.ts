/** The `doctor` check for clusters whose API servers cannot deliver their audit events. */
import { counted } from '../../../domain/shared/counted';
import { withClient } from '../database-checks';
import type { ConfigValues } from '../../../platform/config/config';

const MOST_NAMED = 5;

/** Every policy records writes, and Quorate applies its role bindings every 30 minutes, so no working cluster is silent. */
export async function findSilentAuditLogs(values: ConfigValues): Promise<string | undefined> {
  const { rows } = await withClient(values.DATABASE_SYSTEM_URL, (client) =>
    client.query<{ name: string }>(
      `SELECT t.name || '/' || c.name AS name FROM clusters c JOIN tenants t ON t.id = c.tenant_id
       WHERE c.spec #>> '{features,auditLog}' IS NOT NULL
         AND c.state = 'Ready' AND c.observed_generation = c.generation AND c.pause IS NULL
         AND NOT EXISTS (SELECT FROM kubernetes_audit_batches b
                         WHERE b.cluster_id = c.id AND b.received_at > now() - interval '1 hour')
       ORDER BY 1`,
    ),
  );
  if (rows.length === 0) {
    return undefined;
  }
  const names = rows.slice(0, MOST_NAMED).map(({ name }) => name);
  const list = [...names, ...(rows.length > MOST_NAMED ? ['and others'] : [])].join(', ');
  return `${counted(rows.length, 'cluster has', 'clusters have')} sent no audit event in the last hour: ${list}. Managed machines must reach PUBLIC_URL and trust its certificate; see docs/how-to/kubernetes-audit.md.`;
}
