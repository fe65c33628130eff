import { z } from 'zod';
import { redactText } from '../../domain/machine-config/secrets/redact-text';
import type { ConfigValues } from '../../platform/config/config';
import { providerAddressOf } from '../../platform/config/public-addresses';
import { Count, PathName, Time, timeOf } from '../../platform/http/names';
import { declareRoute } from '../../platform/http/route';
import type { ProviderDetails } from './get-provider.query';
import { presentProvider, ProviderView } from './providers.schemas';

const ABILITIES = ['power', 'inventory', 'isolation'] as const;

const ProviderDetailsView = z
  .strictObject({
    ...ProviderView.shape,
    type: z.string().nullable().describe('As its agents report it, such as `proxmox`.'),
    abilities: z.array(z.enum(ABILITIES)).describe('Those that all its active agents report.'),
    failureDomains: z.array(z.strictObject({ name: z.string().nullable(), machines: Count })),
    openRequests: Count.describe('The machines that it has yet to create or destroy.'),
    serviceAddresses: z
      .strictObject({ first: z.string(), last: z.string(), assigned: Count, resting: Count, free: Count })
      .nullable()
      .describe('Its range of service addresses; null if it assigns none.'),
    lastError: z
      .strictObject({
        source: z.string().describe('The agent or the machine request.'),
        message: z.string(),
        at: Time,
      })
      .nullable()
      .describe("The newest failure of an open request, or else an agent's current fault."),
    agentCommand: z
      .string()
      .describe('Starts an agent, with a new join token. A type can need further settings.'),
  })
  .meta({ id: 'ProviderDetails' });

export const getProvider = declareRoute({
  id: 'getProvider',
  method: 'GET',
  path: 'tenants/{tenant}/providers/{name}',
  tag: 'Providers',
  summary: 'Shows a provider: its type, abilities, machines, open requests and last error',
  access: { resource: 'provider-agent', verb: 'list' },
  params: z.strictObject({ tenant: PathName, name: PathName }),
  response: ProviderDetailsView,
});

export function presentProviderDetails(
  details: ProviderDetails,
  tenant: string,
  settings: ConfigValues,
): z.output<typeof ProviderDetailsView> {
  const { name, failureDomains, openRequests, failure } = details;
  const agents = details.agents
    .flatMap(({ revokedAt, lastHeartbeatAt: at, ...agent }) =>
      revokedAt === null && at !== null ? [{ ...agent, at }] : [],
    )
    .sort((a, b) => b.at.getTime() - a.at.getTime());
  const type = agents.find(({ providerType }) => providerType !== null)?.providerType ?? null;
  const [fault] = agents.flatMap(({ name: source, problem: message, at }) =>
    message === null ? [] : [{ source, message, at }],
  );
  const error = failure ?? fault;
  const has = {
    power: agents.every(({ supportsPower }) => supportsPower),
    inventory: agents.every(({ lacksInventory }) => !lacksInventory),
    isolation: agents.every(({ isolatesClusters }) => isolatesClusters),
  };
  return {
    ...presentProvider(details),
    type,
    abilities: ABILITIES.filter((ability) => agents.length > 0 && has[ability]),
    failureDomains: [...failureDomains],
    openRequests,
    serviceAddresses: details.serviceAddresses,
    lastError:
      error === undefined ? null : { ...error, message: redactText(error.message), at: timeOf(error.at) },
    agentCommand: [
      `AGENT_PROVIDER=${type ?? 'TYPE'}`,
      `AGENT_NAME=${type ?? 'agent'}-${details.agents.length + 1}`,
      `AGENT_ENDPOINT=${providerAddressOf(settings)}`,
      `AGENT_CA_URL=${settings.PUBLIC_URL.replace(/\/$/, '')}/api/v1/provider-ca`,
      `AGENT_STATE_DIR=agent-${name}`,
      `AGENT_JOIN_TOKEN="$(quorate provider token ${name} --tenant ${tenant})"`,
      'quorate-agent',
    ].join(' '),
  };
}
