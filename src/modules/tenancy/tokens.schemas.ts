import { z } from 'zod';
import type { DeletedClusters } from '../../database/deleted-clusters';
import type { Principal } from '../../domain/access/principal';
import { ROLES, TOKEN_ROLES } from '../../domain/access/roles';
import type { SupportGrant } from '../../domain/access/support-grant';
import { Name, PathName, TenantParams, Time, optionalTimeOf, timeOf } from '../../platform/http/names';
import { PageQuery, pageOf } from '../../platform/http/paging';
import { declareRoute, type ResponseOf } from '../../platform/http/route';
import { REMOVAL_RESPONSES, RemovalQuery } from './access-entry.schemas';
import { GrantedClusters, GrantTerms, Preview, RoleChangeBody } from './grant.schemas';
import type { TokenRow } from './token.repository';

const fields = {
  id: z.string(),
  name: z.string(),
  role: z.enum(TOKEN_ROLES),
  clusters: GrantedClusters,
  preview: Preview,
  clusterIds: z
    .array(z.string())
    .nullable()
    .describe('The IDs of those clusters, in the same order. A prefix has the nil UUID.'),
  deletedClusters: z
    .array(z.string())
    .optional()
    .describe('Those of its clusters that no longer exist. Only reads have it.'),
  createdBy: z.string().nullable().describe('Null for a login, and if no creator is on record.'),
  createdAt: Time,
  validFrom: Time.nullable().describe('Start of validity; null if valid from creation.'),
  expiresAt: Time.nullable(),
  revokedAt: Time.nullable(),
  lastUsedAt: Time.nullable().describe('Accurate to the minute.'),
  person: z.string().nullable().describe('The logged-in user; null for an API token.'),
};
export const TokenView = z.strictObject(fields).meta({ id: 'Token' });
const CreatedToken = z.strictObject({ ...fields, token: z.string() }).meta({ id: 'CreatedToken' });

export function presentToken(token: TokenRow & Partial<DeletedClusters>): z.output<typeof TokenView> {
  return {
    id: token.id,
    name: token.name,
    role: token.role,
    clusters: token.clusters?.map(({ name }) => name) ?? null,
    clusterIds: token.clusters?.map(({ id }) => id) ?? null,
    ...(token.deletedClusters && { deletedClusters: [...token.deletedClusters] }),
    preview: token.preview,
    createdBy: token.createdBy,
    createdAt: timeOf(token.createdAt),
    validFrom: optionalTimeOf(token.validFrom),
    expiresAt: optionalTimeOf(token.expiresAt),
    revokedAt: optionalTimeOf(token.revokedAt),
    lastUsedAt: optionalTimeOf(token.lastUsedAt),
    person: token.subject,
  };
}

export const whoAmI = declareRoute({
  id: 'whoAmI',
  method: 'GET',
  path: 'whoami',
  tag: 'Tenancy',
  summary: "Shows the caller's identity and role",
  access: { resource: 'tenant', verb: 'get' },
  response: z
    .strictObject({
      name: z.string().describe("The token's name."),
      role: z.enum(ROLES),
      tenant: z.string().describe('The tenant that owns the token.'),
      clusters: z
        .array(z.string())
        .nullable()
        .describe('Clusters and prefixes that the token can access; null means the whole tenant.'),
      preview: Preview,
      expiresAt: Time.nullable().describe('When the token or login ends.'),
      support: z
        .strictObject({
          session: z.string(),
          reason: z.string(),
          expiresAt: Time,
          clusters: z.array(z.strictObject({ name: z.string(), elevated: z.boolean() })),
        })
        .nullable()
        .describe("The operator's support session; null for other callers."),
    })
    .meta({ id: 'Caller' }),
});

export function presentCaller(caller: Principal): ResponseOf<typeof whoAmI> {
  const { name, role, tenantName: tenant, support } = caller;
  const clusters = caller.clusters?.map((cluster) => cluster.name) ?? null;
  const expiresAt = optionalTimeOf(caller.expiresAt ?? null);
  return {
    name,
    role,
    tenant,
    clusters,
    preview: caller.mayPreview === true,
    expiresAt,
    support: support === undefined ? null : presentGrant(support),
  };
}

const presentGrant = (grant: SupportGrant): NonNullable<ResponseOf<typeof whoAmI>['support']> => ({
  session: grant.sessionId,
  reason: grant.reason,
  expiresAt: timeOf(grant.expiresAt),
  clusters: grant.clusters.map(({ name, elevated }) => ({ name, elevated })),
});

export const listTokens = declareRoute({
  id: 'listTokens',
  method: 'GET',
  path: 'tenants/{tenant}/tokens',
  tag: 'Tenancy',
  summary: "Lists a tenant's tokens, without their secrets",
  access: { resource: 'token', verb: 'list' },
  params: TenantParams,
  query: z.strictObject(PageQuery),
  response: pageOf(TokenView),
});

const TokenParams = z.strictObject({ tenant: PathName, name: PathName });

export const getToken = declareRoute({
  id: 'getToken',
  method: 'GET',
  path: 'tenants/{tenant}/tokens/{name}',
  tag: 'Tenancy',
  summary: 'Reads one token, without its secret',
  description: 'Revoked and expired tokens are also returned.',
  access: { resource: 'token', verb: 'list' },
  params: TokenParams,
  response: TokenView,
});

export const createToken = declareRoute({
  id: 'createToken',
  method: 'POST',
  path: 'tenants/{tenant}/tokens',
  tag: 'Tenancy',
  summary: 'Creates a token; its secret is shown once',
  access: { resource: 'token', verb: 'create' },
  params: TenantParams,
  body: z.strictObject({
    name: Name,
    ...GrantTerms,
    recovery: z
      .string()
      .min(10)
      .max(500)
      .optional()
      .describe(
        'Operators only: the reason for creating an admin token for a tenant that already has one. The token becomes valid after 24 hours, during which the tenant can revoke it.',
      ),
  }),
  status: 201,
  secret: true,
  response: CreatedToken,
});

export const rotateToken = declareRoute({
  id: 'rotateToken',
  method: 'POST',
  path: 'tenants/{tenant}/tokens/{name}:rotate',
  tag: 'Tenancy',
  summary: "Rotates a token's secret; the new secret is shown once",
  description:
    "What the previous secret has opened ends with it: browser sessions, kubeconfigs, talosconfigs, support sessions, links and open invitations. An operator's invitation for a tenant's first admin stays.",
  access: { resource: 'token', verb: 'rotate' },
  params: TokenParams,
  body: z.strictObject({
    keepFormerSeconds: z
      .int()
      .min(0)
      .max(604_800)
      .default(0)
      .describe('How long the previous secret stays valid; 0 invalidates it immediately.'),
  }),
  secret: true,
  response: CreatedToken,
});

export const reissueToken = declareRoute({
  id: 'reissueToken',
  method: 'POST',
  path: 'tenants/{tenant}/tokens/{name}:reissue',
  tag: 'Tenancy',
  summary: 'Gives a token a new role, scope, expiry and secret; the secret is shown once',
  description:
    'The token keeps only its name. The previous secret ends at once, with whatever it has opened, as in a rotation. A revoked token cannot be reissued, and the last admin cannot be demoted.',
  access: { resource: 'token', verb: 'reissue' },
  params: TokenParams,
  body: z.strictObject(GrantTerms),
  secret: true,
  response: CreatedToken,
});

export const updateToken = declareRoute({
  id: 'updateToken',
  method: 'PATCH',
  path: 'tenants/{tenant}/tokens/{name}',
  tag: 'Tenancy',
  summary: "Changes an API token's role, scope or expiry, and keeps its secret",
  description:
    "Whatever the request omits stays. The token's browser sessions, kubeconfigs, talosconfigs and open connections end, and after a demotion its open invitations. The last admin cannot be demoted.",
  access: { resource: 'token', verb: 'update' },
  params: TokenParams,
  body: RoleChangeBody,
  response: TokenView,
});

export const deleteToken = declareRoute({
  id: 'deleteToken',
  method: 'DELETE',
  path: 'tenants/{tenant}/tokens/{name}',
  tag: 'Tenancy',
  summary: 'Revokes a token immediately and closes its connections',
  description: "Its owner's open invitations end too. The tokens that its owner created keep working.",
  access: { resource: 'token', verb: 'delete' },
  params: TokenParams,
  query: RemovalQuery,
  ...REMOVAL_RESPONSES,
});
