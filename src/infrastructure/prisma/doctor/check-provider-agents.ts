/** The `doctor` checks of the platform's providers: whether they have agents, what those cannot do, and their faults. */
import semver from 'semver';
import { evaluateHeartbeat } from '../../../domain/providers/evaluate-heartbeat';
import {
  STRICT_AGENTS,
  TYPES_WITH_CHOICE,
  type IsolationChoice,
} from '../../../domain/shared/isolation-choice';
import { CLOCK_SKEW_MS } from '../../../domain/shared/clock-skew';
import { withClient } from '../database-checks';
import { ConfigError, type ConfigValues } from '../../../platform/config/config';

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

const WITH_CHOICE = `
  SELECT p.name AS provider, p.isolation, a.name, a.software_version AS version, a.last_heartbeat_at > now() - interval '5 minutes' AS "isRunning"
  FROM provider_agents a JOIN providers p ON p.id = a.provider_id JOIN tenants t ON t.id = p.tenant_id AND t.kind = 'platform'
  WHERE a.revoked_at IS NULL AND a.provider_type = ANY($1)
  ORDER BY 1, 3`;

interface AgentWithChoice {
  readonly provider: string;
  readonly isolation: IsolationChoice | null;
  readonly name: string;
  readonly version: string;
  readonly isRunning: boolean | null;
}

/** Throws if nobody has chosen how strictly a provider of the platform keeps tenants apart, or an agent ignores the choice. */
export async function checkIsolation(values: ConfigValues): Promise<void> {
  const { rows } = await withClient(values.DATABASE_SYSTEM_URL, (client) =>
    client.query<AgentWithChoice>(WITH_CHOICE, [TYPES_WITH_CHOICE]),
  );
  const undecided = new Set(
    rows.filter(({ isolation }) => isolation === null).map(({ provider }) => provider),
  );
  if (undecided.size > 0) {
    throw new ConfigError(
      `These providers do not keep tenants strictly apart: ${[...undecided].join(', ')}. On Proxmox, first list the private networks that machines need, such as your mirrors, in PROXMOX_EGRESS_CIDRS. Then run: quorate provider set-isolation NAME strict --tenant platform. To leave one as it is, choose permissive.`,
    );
  }
  const outdated = rows.filter(
    ({ isolation, isRunning, version }) =>
      isolation === 'strict' && isRunning === true && !semver.satisfies(version, STRICT_AGENTS),
  );
  if (outdated.length > 0) {
    throw new ConfigError(
      `These agents are too old for their provider's strict isolation, and ignore it: ${outdated.map(({ provider, name }) => `${provider}/${name}`).join(', ')}. Upgrade them.`,
    );
  }
}
