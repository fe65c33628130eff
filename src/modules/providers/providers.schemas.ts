import { z } from 'zod';
import { PROVIDER_HEALTH, evaluateHeartbeat } from '../../domain/providers/evaluate-heartbeat';
import type { SiteLoss } from '../../domain/moves/lost-site';
import { ISOLATION_CHOICES } from '../../domain/shared/isolation-choice';
import { aliasesOf } from '../../domain/providers/placement';
import { Name, PathName, TenantParams, Time, optionalTimeOf, timeOf } from '../../platform/http/names';
import { PageQuery, pageOf } from '../../platform/http/paging';
import { declareRoute } from '../../platform/http/route';
import type { ListedAgent } from './agents/list-agents.query';
import { PROVIDER_STATES, providerState, takesControlPlanes } from '../../domain/providers/provider-state';
import type { ProviderToken } from '../../domain/providers/agent-join-tokens';
import type { ProviderRow } from './tenant-provider.repository';

export const ProviderView = z
  .strictObject({
    name: z.string(),
    alias: z
      .string()
      .nullable()
      .describe('The name tenants use to select this provider; platform providers only.'),
    aliases: z.array(z.string()).describe('All such names, of which `alias` is the first.'),
    hidden: z.boolean(),
    state: z
      .enum(PROVIDER_STATES)
      .describe('Lost and Draining come before its health. Waiting: no agent has sent a heartbeat yet.'),
    health: z.enum(PROVIDER_HEALTH).describe('By its last heartbeat alone.'),
    isolation: z
      .enum(ISOLATION_CHOICES)
      .nullable()
      .describe(
        'How strictly Proxmox and KubeVirt keep tenants apart. Null is permissive until its owner chooses.',
      ),
    machineClasses: z
      .array(z.string())
      .describe("The classes that it supplies. The platform's are offered to tenants."),
    takesControlPlanes: z.boolean().describe('It can be the target of a move, a drain or a loss now.'),
    rollout: z
      .strictObject({ id: z.string(), to: z.string(), message: z.string() })
      .nullable()
      .describe('The fleet upgrade that drains it, or that restores its clusters after its loss.'),
    loss: z
      .strictObject({ to: z.string(), by: z.string(), reason: z.string(), at: Time })
      .nullable()
      .describe('Set if an operator has declared it lost. Its clusters are restored at the provider `to`.'),
    lastHeartbeatAt: Time.nullable(),
    createdAt: Time,
  })
  .meta({ id: 'Provider' });

export function presentProvider(row: ProviderRow): z.output<typeof ProviderView> {
  const { name, alias, hidden, lastHeartbeatAt, createdAt } = row;
  const health = evaluateHeartbeat(lastHeartbeatAt, new Date());
  const loss = row.loss as SiteLoss | null;
  const { rollout, machineClasses } = row;
  const isDraining = rollout?.isOpen === true;
  const state = providerState({ health, isLost: loss !== null, isDraining });
  return {
    name,
    alias,
    aliases: aliasesOf(row),
    hidden,
    state,
    health,
    isolation: ISOLATION_CHOICES.find((choice) => choice === row.isolation) ?? null,
    machineClasses: [...machineClasses],
    takesControlPlanes: hidden && takesControlPlanes(state, machineClasses),
    rollout:
      rollout !== undefined && (isDraining || loss !== null)
        ? { id: rollout.id, to: rollout.drain.to, message: rollout.message }
        : null,
    loss: loss && { to: loss.to, by: loss.by, reason: loss.reason, at: loss.at },
    lastHeartbeatAt: optionalTimeOf(lastHeartbeatAt),
    createdAt: timeOf(createdAt),
  };
}

export const listProviders = declareRoute({
  id: 'listProviders',
  method: 'GET',
  path: 'tenants/{tenant}/providers',
  tag: 'Providers',
  summary: "Lists the tenant's own providers by name",
  access: { resource: 'provider', verb: 'list' },
  params: TenantParams,
  query: z.strictObject(PageQuery),
  response: pageOf(ProviderView),
});

export const createProvider = declareRoute({
  id: 'createProvider',
  method: 'POST',
  path: 'tenants/{tenant}/providers',
  tag: 'Providers',
  summary: 'Creates a provider; its agents join with a join token',
  access: { resource: 'provider', verb: 'create' },
  params: TenantParams,
  body: z.strictObject({
    name: Name,
    alias: Name.optional().describe(
      'Platform tenant only: the name tenants use to select this provider. The provider itself is hidden.',
    ),
  }),
  status: 201,
  response: ProviderView,
});

export const setIsolation = declareRoute({
  id: 'setProviderIsolation',
  method: 'POST',
  path: 'tenants/{tenant}/providers/{name}:set-isolation',
  tag: 'Providers',
  summary: 'Chooses how strictly a Proxmox or KubeVirt provider keeps tenants apart',
  description:
    "On Proxmox, strict isolation cuts running machines off from private networks within a minute, except from the agents' PROXMOX_EGRESS_CIDRS.",
  access: { resource: 'provider', verb: 'set-isolation' },
  params: TenantParams.extend({ name: PathName }),
  body: z.strictObject({ isolation: z.enum(ISOLATION_CHOICES) }),
  response: ProviderView,
});

export const pointAlias = declareRoute({
  id: 'pointProviderAlias',
  method: 'PUT',
  path: 'fleet/provider-aliases/{name}',
  tag: 'Providers',
  summary: 'Operators only: creates an alias, or points it at another provider of the platform',
  description: 'It affects new clusters and standbys. Existing control planes stay until they are moved.',
  access: { resource: 'placement', verb: 'update' },
  params: z.strictObject({ name: Name }),
  body: z.strictObject({ provider: Name }),
});

export const deleteProvider = declareRoute({
  id: 'deleteProvider',
  method: 'DELETE',
  path: 'fleet/providers/{name}',
  tag: 'Providers',
  summary: 'Operators only: deletes a provider of the platform, and revokes its agents',
  description: 'It must have no alias, offered class, control plane or machine.',
  access: { resource: 'placement', verb: 'delete' },
  params: z.strictObject({ name: PathName }),
});

export const deleteTenantProvider = declareRoute({
  id: 'deleteTenantProvider',
  method: 'DELETE',
  path: 'tenants/{tenant}/providers/{name}',
  tag: 'Providers',
  summary: "Deletes one of the tenant's providers, and revokes its agents",
  description:
    'It must have no machine class, and no machine in a cluster. Its free machines are forgotten, not destroyed.',
  access: { resource: 'provider', verb: 'delete' },
  params: TenantParams.extend({ name: PathName }),
});

export const AgentView = z
  .strictObject({
    name: z.string(),
    softwareVersion: z.string(),
    supportsPower: z.boolean().describe('It can read power states and power-cycle machines.'),
    reportsInventory: z.boolean().describe('It lists its machines, so that Quorate notices a deleted one.'),
    problem: z.string().nullable().describe('The fault that its last heartbeat reported.'),
    registeredAt: Time,
    joinTokenRevoked: z
      .boolean()
      .describe(
        'Its join token is revoked. It keeps renewing its certificate, but needs a new token to start without its state directory.',
      ),
    lastHeartbeatAt: Time.nullable(),
    revokedAt: Time.nullable(),
  })
  .meta({ id: 'ProviderAgent' });

export const presentAgent = (row: ListedAgent): z.output<typeof AgentView> => ({
  name: row.name,
  softwareVersion: row.softwareVersion,
  supportsPower: row.supportsPower,
  reportsInventory: !row.lacksInventory,
  problem: row.problem,
  registeredAt: timeOf(row.registeredAt),
  joinTokenRevoked: row.joinTokenRevoked,
  lastHeartbeatAt: optionalTimeOf(row.lastHeartbeatAt),
  revokedAt: optionalTimeOf(row.revokedAt),
});

export const listAgents = declareRoute({
  id: 'listProviderAgents',
  method: 'GET',
  path: 'tenants/{tenant}/providers/{name}/agents',
  tag: 'Providers',
  summary: 'Lists the agents of a provider',
  access: { resource: 'provider-agent', verb: 'list' },
  params: z.strictObject({ tenant: PathName, name: PathName }),
  response: z.strictObject({ items: z.array(AgentView) }).meta({ id: 'ProviderAgents' }),
});

export const revokeAgent = declareRoute({
  id: 'revokeProviderAgent',
  method: 'DELETE',
  path: 'tenants/{tenant}/providers/{name}/agents/{agent}',
  tag: 'Providers',
  summary: 'Revokes an agent and the join token that it used',
  description:
    "The agent's machines are kept. If its join token was not recorded, all that it can have used are revoked. Other agents keep working; the list of agents marks those that shared the token with `joinTokenRevoked`. SideroLink tokens that the provider has signed stop working.",
  access: { resource: 'provider-agent', verb: 'revoke' },
  params: z.strictObject({ tenant: PathName, name: PathName, agent: PathName }),
});

export const createJoinToken = declareRoute({
  id: 'createJoinToken',
  method: 'POST',
  path: 'tenants/{tenant}/providers/{name}/join-tokens',
  tag: 'Providers',
  summary: 'Creates a join token for agents; it is shown once',
  access: { resource: 'join-token', verb: 'create' },
  params: z.strictObject({ tenant: PathName, name: PathName }),
  body: z.strictObject({ ttlSeconds: z.int().min(60).max(31_536_000).default(86_400) }),
  status: 201,
  secret: true,
  response: z.strictObject({ id: z.string(), token: z.string(), expiresAt: Time }).meta({ id: 'JoinToken' }),
});

const JoinTokenView = z
  .strictObject({
    id: z.string(),
    state: z.enum(['Active', 'Expired', 'Revoked']),
    createdAt: Time,
    expiresAt: Time.nullable().describe("Null for a token from the installation's settings."),
    revokedAt: Time.nullable(),
  })
  .meta({ id: 'JoinTokenSummary' });

export function presentJoinToken({
  id,
  createdAt,
  expiresAt,
  revokedAt,
}: ProviderToken): z.output<typeof JoinTokenView> {
  const isExpired = expiresAt !== null && expiresAt <= new Date();
  return {
    id,
    state: revokedAt !== null ? 'Revoked' : isExpired ? 'Expired' : 'Active',
    createdAt: timeOf(createdAt),
    expiresAt: optionalTimeOf(expiresAt),
    revokedAt: optionalTimeOf(revokedAt),
  };
}

export const listJoinTokens = declareRoute({
  id: 'listJoinTokens',
  method: 'GET',
  path: 'tenants/{tenant}/providers/{name}/join-tokens',
  tag: 'Providers',
  summary: 'Lists the join tokens of a provider, newest first, without their secrets',
  access: { resource: 'join-token', verb: 'list' },
  params: z.strictObject({ tenant: PathName, name: PathName }),
  query: z.strictObject(PageQuery),
  response: pageOf(JoinTokenView),
});

export const revokeJoinToken = declareRoute({
  id: 'revokeJoinToken',
  method: 'DELETE',
  path: 'tenants/{tenant}/providers/{name}/join-tokens/{joinToken}',
  tag: 'Providers',
  summary: 'Revokes a join token',
  description: 'Takes the ID of the token. Agents that already registered keep their access.',
  access: { resource: 'join-token', verb: 'revoke' },
  params: z.strictObject({ tenant: PathName, name: PathName, joinToken: PathName }),
});

export const getProviderCa = declareRoute({
  id: 'getProviderCa',
  method: 'GET',
  path: 'provider-ca',
  tag: 'Providers',
  summary: 'Returns the root certificate of the provider agent gateway',
  description: 'PEM. Agents use it to verify the server when they register.',
  access: 'public',
  response: z.string().meta({ description: 'PEM' }),
  contentType: 'application/x-pem-file',
});
