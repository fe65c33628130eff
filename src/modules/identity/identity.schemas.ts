import { z } from 'zod';
import { granteeOf, isUnbound } from '../../domain/access/personal-role';
import { TOKEN_ROLES } from '../../domain/access/roles';
import { optionalTimeOf, PathName, TenantParams, Time, timeOf } from '../../platform/http/names';
import { lineOf } from '../../platform/http/line.schemas';
import { declareRoute } from '../../platform/http/route';
import { REMOVAL_RESPONSES, RemovalQuery } from '../tenancy/access-entry.schemas';
import { GrantedClusters, GrantTerms, Preview, RoleChangeBody } from '../tenancy/grant.schemas';
import type { Issuer } from '../access/identity-providers';
import type { Member } from './member';

/** A PKCE challenge (RFC 7636): 32 bytes in base64url. */
const Challenge = z.string().regex(/^[\w-]{43}$/);

export const LoginCode = z.string().min(1).max(12_000);

const scopeFields = {
  issuer: z.string().max(31).optional().describe('Required if there are several identity providers.'),
  tenant: z.string().max(63).optional().describe('Required for users with roles in several tenants.'),
  cluster: z
    .string()
    .max(63)
    .optional()
    .describe('Limits the login to this cluster or prefix, with the role granted specifically on it.'),
};

const Login = z
  .strictObject({
    token: z.string(),
    subject: z.string(),
    role: z.enum(TOKEN_ROLES),
    clusters: z
      .array(z.string())
      .nullable()
      .describe('Clusters the login can access; null means the whole tenant.'),
    expiresAt: Time,
  })
  .meta({ id: 'Login' });

const IssuerList = z.array(z.strictObject({ name: z.string(), realm: z.enum(['platform', 'tenants']) }));

export const listIssuers = declareRoute({
  id: 'listIssuers',
  method: 'GET',
  path: 'auth/issuers',
  tag: 'Identity',
  summary: 'Lists identity providers',
  access: 'public',
  response: z
    .strictObject({
      items: IssuerList.describe('The identity providers at which people log in.'),
      workloads: IssuerList.describe('The issuers whose jobs exchange a token for a login.'),
    })
    .meta({ id: 'Issuers' }),
});

export const beginLogin = declareRoute({
  id: 'beginLogin',
  method: 'GET',
  path: 'auth/login',
  tag: 'Identity',
  summary: 'Redirects to an identity provider, then back to `redirect` with a code or an error',
  description: 'For programs on the same machine, and pages of this installation. No cookie is set.',
  access: 'public',
  query: z.strictObject({
    ...scopeFields,
    redirect: z.string().max(500).describe('http://127.0.0.1:PORT/..., or a page under the public URL.'),
    state: z.string().max(200).describe('Returned unchanged.'),
    challenge: Challenge.describe('SHA-256 of a verifier (PKCE, S256).'),
    purpose: z
      .enum(['login', 'invitation'])
      .optional()
      .describe(
        'With invitation, the user needs no role yet, and the code serves only to accept an invitation.',
      ),
  }),
  status: 302,
});

export const finishLogin = declareRoute({
  id: 'finishLogin',
  method: 'GET',
  path: 'auth/callback',
  tag: 'Identity',
  summary: 'Handles the identity provider callback',
  access: 'public',
  query: z.looseObject({ state: z.string().max(4000) }),
  status: 302,
});

export const beginDeviceLogin = declareRoute({
  id: 'beginDeviceLogin',
  method: 'POST',
  path: 'auth/device',
  tag: 'Identity',
  summary: 'Starts a device login, which the user confirms in a browser on another machine',
  access: 'public',
  body: z.strictObject(scopeFields),
  status: 201,
  secret: true,
  response: z
    .strictObject({
      code: z.string().describe('Keep secret on the device: anyone with this code can obtain the login.'),
      userCode: z.string().describe('The code the user enters at the identity provider.'),
      url: z.string(),
      expiresInSeconds: z.number(),
      intervalSeconds: z.number().describe('Minimum polling interval.'),
    })
    .meta({ id: 'DeviceLogin' }),
});

export const finishDeviceLogin = declareRoute({
  id: 'finishDeviceLogin',
  method: 'POST',
  path: 'auth/device-token',
  tag: 'Identity',
  summary: 'Returns the token of a confirmed device login, once',
  access: 'public',
  body: z.strictObject({ code: z.string().max(8000) }),
  secret: true,
  response: z
    .strictObject({
      login: Login.nullable().describe('Null until the login is confirmed.'),
      slowDown: z.boolean().describe('Increase the polling interval by five seconds.'),
    })
    .meta({ id: 'DeviceLoginState' }),
});

export const redeemLogin = declareRoute({
  id: 'redeemLogin',
  method: 'POST',
  path: 'auth/token',
  tag: 'Identity',
  summary: 'Exchanges a login code for a token; the code works once, within a minute',
  access: 'public',
  body: z.strictObject({ code: LoginCode, verifier: z.string().min(43).max(128) }),
  status: 201,
  secret: true,
  response: Login,
});

export const createJobLogin = declareRoute({
  id: 'createJobLogin',
  method: 'POST',
  path: 'auth/job-login',
  tag: 'Identity',
  summary: "Exchanges a CI job's ID token for a login of at most an hour",
  description:
    'Each token gives one login. The tenant must have a member for its issuer and its exact subject.',
  access: 'public',
  body: z.strictObject({
    token: z.string().min(1).max(16_000).describe('The ID token from a workload issuer.'),
    tenant: PathName,
    key: z
      .string()
      .min(43)
      .max(128)
      .optional()
      .describe(
        'A random secret of the job. A request that is repeated with it returns the same login. With a new ID token, it extends that login to an hour from now, unless the login has ended.',
      ),
  }),
  status: 201,
  secret: true,
  response: Login,
});

export const endLogin = declareRoute({
  id: 'endLogin',
  method: 'DELETE',
  path: 'auth/token',
  tag: 'Identity',
  summary: "Ends the caller's login",
  description: 'An API token stays valid. It also works during a freeze or a suspension.',
  access: { resource: 'login', verb: 'end' },
  response: z
    .strictObject({ ended: z.boolean().describe('False if the token is not a login, and so stays valid.') })
    .meta({ id: 'Logout' }),
});

export const RoleBindingView = z
  .strictObject({
    id: z.string(),
    issuer: z.string(),
    group: z
      .string()
      .describe("A group, or `user:NAME`. The first login can replace an address with the person's name."),
    personal: z.boolean().describe('The role is for one person, and not for a group.'),
    unbound: z
      .boolean()
      .describe('No login has bound this personal role yet. The first one with its address does.'),
    person: z.string().nullable().describe('The person to whom it is bound, as `ISSUER:NAME`.'),
    address: z
      .string()
      .nullable()
      .describe("The person's address at their last login, or the one that it was granted to."),
    role: z.enum(TOKEN_ROLES),
    clusters: GrantedClusters,
    deletedClusters: z
      .array(z.string())
      .describe('Those of its clusters that were deleted. It grants nothing on them.'),
    expiresAt: Time.nullable().describe(
      'When the role ends. It stays in the list, so that it can be extended.',
    ),
    preview: Preview,
    createdBy: z.string(),
    createdAt: Time,
  })
  .meta({ id: 'RoleBinding' });

export function presentBinding(row: Member, issuers: readonly Issuer[]): z.output<typeof RoleBindingView> {
  const { id, issuer, group, role, subject, address, createdBy } = row;
  const rules = issuers.find(({ name }) => name === issuer);
  const clusters = row.clusters?.map(({ name }) => name) ?? null;
  return {
    id,
    issuer,
    group,
    personal: subject !== null || granteeOf(row, rules) !== undefined,
    unbound: isUnbound(row, rules),
    person: subject,
    address,
    role,
    clusters,
    deletedClusters: [...row.deletedClusters],
    expiresAt: optionalTimeOf(row.expiresAt),
    preview: row.preview === true,
    createdBy,
    createdAt: timeOf(row.createdAt),
  };
}

export const listRoleBindings = declareRoute({
  id: 'listRoleBindings',
  method: 'GET',
  path: 'tenants/{tenant}/role-bindings',
  tag: 'Identity',
  summary: "Lists the tenant's role bindings",
  access: { resource: 'role-binding', verb: 'list' },
  params: TenantParams,
  response: z.strictObject({ items: z.array(RoleBindingView) }).meta({ id: 'RoleBindings' }),
});

export const MemberBody = z.strictObject({
  issuer: z.string().min(1).max(31),
  group: lineOf('must be one line')
    .min(1)
    .max(200)
    .describe("A group of the identity provider, `user:ADDRESS` for one person, or a job's exact subject."),
  ...GrantTerms,
});

export const createRoleBinding = declareRoute({
  id: 'createRoleBinding',
  method: 'POST',
  path: 'tenants/{tenant}/role-bindings',
  tag: 'Identity',
  summary: 'Grants a group or one person a role in the tenant or on specific clusters',
  access: { resource: 'role-binding', verb: 'create' },
  params: TenantParams,
  body: MemberBody,
  status: 201,
  response: RoleBindingView,
});

const BindingParams = z.strictObject({ tenant: PathName, binding: PathName });

export const getRoleBinding = declareRoute({
  id: 'getRoleBinding',
  method: 'GET',
  path: 'tenants/{tenant}/role-bindings/{binding}',
  tag: 'Identity',
  summary: 'Reads one role binding',
  access: { resource: 'role-binding', verb: 'list' },
  params: BindingParams,
  response: RoleBindingView,
});

export const updateRoleBinding = declareRoute({
  id: 'updateRoleBinding',
  method: 'PATCH',
  path: 'tenants/{tenant}/role-bindings/{binding}',
  tag: 'Identity',
  summary: 'Changes the role, scope or end of a user or group',
  description:
    'Whatever the request omits stays. The logins that depend on the binding get the new role at once, and their kubeconfigs, talosconfigs and open connections end. An earlier end shortens them, and a later one applies from the next login. The last admin without an end can get neither another role nor an end.',
  access: { resource: 'role-binding', verb: 'update' },
  params: BindingParams,
  body: RoleChangeBody,
  response: RoleBindingView,
});

export const deleteRoleBinding = declareRoute({
  id: 'deleteRoleBinding',
  method: 'DELETE',
  path: 'tenants/{tenant}/role-bindings/{binding}',
  tag: 'Identity',
  summary: 'Revokes a role binding and ends the logins that depend on it',
  access: { resource: 'role-binding', verb: 'delete' },
  params: BindingParams,
  query: RemovalQuery,
  ...REMOVAL_RESPONSES,
});
