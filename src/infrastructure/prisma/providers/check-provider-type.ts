import { withClient } from '../database-checks';

const OTHERS = `
  WITH p AS (
    SELECT p.id FROM providers p JOIN tenants t ON t.id = p.tenant_id AND t.kind = 'platform' WHERE p.name = $1),
  refs AS (
    SELECT provider_machine_ref AS ref FROM machines WHERE provider_id IN (SELECT id FROM p) AND gone_at IS NULL
    UNION SELECT provider_machine_ref FROM machine_requests
      WHERE provider_id IN (SELECT id FROM p) AND phase <> 'Deprovisioned')
  SELECT (SELECT count(*)::int FROM refs WHERE NOT starts_with(ref, $2 || '.')) AS machines,
    ARRAY(SELECT name FROM provider_agents
      WHERE provider_id IN (SELECT id FROM p) AND revoked_at IS NULL AND NOT starts_with(name, $2) ORDER BY 1) AS agents`;

/** A provider that does not exist yet passes. */
export async function checkProviderType(url: string, name: string, type: string): Promise<void> {
  const { rows } = await withClient(url, (client) =>
    client.query<{ machines: number; agents: string[] }>(OTHERS, [name, type]),
  );
  const { machines = 0, agents: [agent] = [] } = rows[0] ?? {};
  if (machines > 0) {
    throw new Error(
      `The provider ${name} has machines of another type (${machines}), which a ${type} agent would report as missing. Delete their clusters, or create a new provider for ${type}.`,
    );
  }
  if (agent !== undefined) {
    throw new Error(
      `The provider ${name} has the agent ${agent}, which may be of another type. Stop it, and run: quorate provider revoke-agent ${name} ${agent} --tenant platform`,
    );
  }
}
