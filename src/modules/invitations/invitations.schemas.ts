import { z } from 'zod';
import { INVITATION_METHODS, INVITATION_STATES, stateOfInvitation } from '../../domain/access/invitation';
import { TOKEN_ROLES } from '../../domain/access/roles';
import { DAY_SECONDS } from '../../domain/shared/units';
import { Name, PathName, TenantParams, Time, timeOf } from '../../platform/http/names';
import { pageOf, PageQuery } from '../../platform/http/paging';
import { declareRoute } from '../../platform/http/route';
import { LoginCode } from '../identity/identity.schemas';
import { ClusterLimit, GrantedClusters, GrantSeconds } from '../tenancy/grant.schemas';
import type { InvitationRow } from './invitation.repository';
import type { CreatedInvitation } from './invitations.command';

const Method = z.enum(INVITATION_METHODS);
const Role = z.enum(TOKEN_ROLES);

export const InvitationTerms = {
  name: Name.describe(
    'Who it is for. It becomes the name of their token, with a number if an ended token or an open invitation has it.',
  ),
  method: Method.optional().describe(
    'token: accepting it creates an API token. oidc: it gives the role to the user who signs in. Defaults to oidc if an identity provider is configured.',
  ),
  ttlSeconds: z
    .int()
    .min(60)
    .max(30 * DAY_SECONDS)
    .default(7 * DAY_SECONDS),
};

const limits = {
  clusters: GrantedClusters,
  accessTtlSeconds: z
    .int()
    .nullable()
    .describe('How long the role lasts from the acceptance; null for ever.'),
};

export const presentLimits = ({
  clusters,
  accessSeconds,
}: InvitationRow): z.output<z.ZodObject<typeof limits>> => ({
  clusters: clusters?.map(({ name }) => name) ?? null,
  accessTtlSeconds: accessSeconds,
});

const fields = {
  id: z.string(),
  name: z.string(),
  role: Role,
  ...limits,
  method: Method,
  state: z.enum(INVITATION_STATES),
  createdBy: z.string(),
  createdAt: Time,
  expiresAt: Time,
};
const InvitationView = z.strictObject(fields).meta({ id: 'Invitation' });
export const CreatedInvitationView = z
  .strictObject({
    ...fields,
    url: z.string().describe('The secret is in the fragment, which browsers do not send.'),
  })
  .meta({ id: 'CreatedInvitation' });

export function presentInvitation(row: InvitationRow): z.output<typeof InvitationView> {
  const { id, name, role, method, createdBy } = row;
  return {
    id,
    name,
    role,
    ...presentLimits(row),
    method,
    state: stateOfInvitation(row, new Date()),
    createdBy,
    createdAt: timeOf(row.createdAt),
    expiresAt: timeOf(row.expiresAt),
  };
}

export const presentCreatedInvitation = ({
  row,
  url,
}: CreatedInvitation): z.output<typeof CreatedInvitationView> => ({ ...presentInvitation(row), url });

export const listInvitations = declareRoute({
  id: 'listInvitations',
  method: 'GET',
  path: 'tenants/{tenant}/invitations',
  tag: 'Tenancy',
  summary: 'Lists invitations, newest first, without their links',
  description: "In another tenant, operators see only those for the tenant's first admin.",
  access: { resource: 'invitation', verb: 'list' },
  params: TenantParams,
  query: z.strictObject(PageQuery),
  response: pageOf(InvitationView),
});

export const createInvitation = declareRoute({
  id: 'createInvitation',
  method: 'POST',
  path: 'tenants/{tenant}/invitations',
  tag: 'Tenancy',
  summary: 'Creates a single-use invitation; its link is shown once',
  description: 'In another tenant, operators can invite only the first admin.',
  access: { resource: 'invitation', verb: 'create' },
  params: TenantParams,
  body: z.strictObject({
    ...InvitationTerms,
    role: Role,
    clusters: ClusterLimit,
    accessTtlSeconds: GrantSeconds.optional().describe(
      'Ends the role this long after the acceptance. `ttlSeconds` limits only the link.',
    ),
  }),
  status: 201,
  secret: true,
  response: CreatedInvitationView,
});

export const revokeInvitation = declareRoute({
  id: 'revokeInvitation',
  method: 'DELETE',
  path: 'tenants/{tenant}/invitations/{invitation}',
  tag: 'Tenancy',
  summary: 'Revokes an open invitation',
  access: { resource: 'invitation', verb: 'revoke' },
  params: z.strictObject({ tenant: PathName, invitation: PathName }),
});

const Code = z.string().min(1).max(200).describe('The part of the link after #invitation=.');

export const inspectInvitation = declareRoute({
  id: 'inspectInvitation',
  method: 'POST',
  path: 'invitations:inspect',
  tag: 'Identity',
  summary: 'Describes an open invitation without using it',
  access: 'public',
  body: z.strictObject({ code: Code }),
  response: z
    .strictObject({
      tenant: z.string(),
      displayName: z.string(),
      name: z.string(),
      role: Role,
      ...limits,
      method: Method,
      expiresAt: Time,
    })
    .meta({ id: 'OpenInvitation' }),
});

export const acceptInvitation = declareRoute({
  id: 'acceptInvitation',
  method: 'POST',
  path: 'invitations:accept',
  tag: 'Identity',
  summary: 'Accepts an invitation, once',
  access: 'public',
  body: z.strictObject({
    code: Code,
    login: z
      .strictObject({ code: LoginCode, verifier: z.string().min(43).max(128) })
      .optional()
      .describe('For the method oidc: the result of /auth/login with purpose=invitation.'),
  }),
  status: 201,
  secret: true,
  response: z
    .strictObject({
      tenant: z.string(),
      role: Role,
      token: z.string().describe('A new API token, or for the method oidc a login token.'),
    })
    .meta({ id: 'AcceptedInvitation' }),
});
