/** The `doctor` checks of the platform's providers: whether they have agents, what those cannot do, and their faults. */
import { evaluateHeartbeat } from '../../domain/providers/evaluate-heartbeat';
import { TYPES_WITH_CHOICE } from '../../domain/shared/isolation-choice';
import { CLOCK_SKEW_MS } from '../../domain/shared/clock-skew';
import { withClient } from '../../infrastructure/prisma/database-checks';
import { ConfigError, type ConfigValues } from '../../platform/config/config';

interface AgentRow {
  readonly name: string;
  readonly isBlind: boolean;
  readonly problem: string | null;
}

const BLIND =
  'has no power operations or inventory. Quorate cannot power-cycle its machines, and a lost one-machine control plane waits for "quorate backup restore". Use three machines.';

export async function findAgentProblems(values: ConfigValues): Promise<string | undefined> {
  const { rows } = await withClient(values.DATABASE_SYSTEM_URL, (client) =>
    client.query<AgentRow>(
      `SELECT p.name || '/' || a.name AS name, a.lacks_inventory AND NOT a.supports_power AS "isBlind", a.problem
       FROM provider_agents a JOIN providers p ON p.id = a.provider_id JOIN tenants t ON t.id = a.tenant_id
       WHERE t.kind = 'platform' AND a.revoked_at IS NULL AND a.last_heartbeat_at > now() - interval '5 minutes'
       ORDER BY 1`,
    ),
  );
  const lines = rows.flatMap(({ name, isBlind, problem }) => [
    ...(problem === null ? [] : [`Agent ${name} reports: ${problem}`]),
    ...(isBlind ? [`Agent ${name} ${BLIND}`] : []),
  ]);
  return lines.length === 0 ? undefined : lines.join('\n      ');
}

const IN_USE = `
  SELECT p.name, max(a.last_heartbeat_at) FILTER (WHERE a.last_heartbeat_at < now() + interval '${CLOCK_SKEW_MS} milliseconds') AS "lastHeartbeatAt"
  FROM providers p JOIN tenants t ON t.id = p.tenant_id AND t.kind = 'platform'
  LEFT JOIN provider_agents a ON a.provider_id = p.id AND a.revoked_at IS NULL
  WHERE EXISTS (SELECT FROM machines m WHERE m.tenant_id = p.tenant_id AND m.provider_id = p.id AND m.gone_at IS NULL)
     OR EXISTS (SELECT FROM machine_requests r WHERE r.tenant_id = p.tenant_id AND r.provider_id = p.id AND r.phase <> 'Deprovisioned')
  GROUP BY 1 ORDER BY 1`;

/** Throws if a provider of the platform has machines or requests, but no agent that is online. */
export async function checkProviders(values: ConfigValues): Promise<void> {
  const { rows } = await withClient(values.DATABASE_SYSTEM_URL, (client) =>
    client.query<{ name: string; lastHeartbeatAt: Date | null }>(IN_USE),
  );
  const offline = rows.filter(({ lastHeartbeatAt }) =>
    ['Offline', 'NeverSeen'].includes(evaluateHeartbeat(lastHeartbeatAt, new Date())),
  );
  if (offline.length > 0) {
    throw new ConfigError(
      `These providers have machines or requests, but no working agent: ${offline.map(({ name }) => name).join(', ')}. Read their agents' logs. An agent that was revoked, or away for 90 days, needs a new join token: quorate provider token NAME --tenant platform.`,
    );
  }
}

const UNDECIDED = `
  SELECT p.name FROM providers p JOIN tenants t ON t.id = p.tenant_id AND t.kind = 'platform'
  WHERE p.isolation IS NULL AND EXISTS (
    SELECT FROM provider_agents a WHERE a.provider_id = p.id AND a.revoked_at IS NULL AND a.provider_type = ANY($1))
  ORDER BY 1`;

/** Throws if nobody has chosen how strictly a provider of the platform keeps tenants apart. */
export async function checkIsolation(values: ConfigValues): Promise<void> {
  const { rows } = await withClient(values.DATABASE_SYSTEM_URL, (client) =>
    client.query<{ name: string }>(UNDECIDED, [TYPES_WITH_CHOICE]),
  );
  if (rows.length > 0) {
    throw new ConfigError(
      `These providers do not keep tenants strictly apart: ${rows.map(({ name }) => name).join(', ')}. On Proxmox, first list the private networks that machines need, such as your mirrors, in PROXMOX_EGRESS_CIDRS. Then run: quorate provider set-isolation NAME strict --tenant platform. To leave one as it is, choose permissive.`,
    );
  }
}
