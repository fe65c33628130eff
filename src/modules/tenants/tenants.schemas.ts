import { z } from 'zod';
import { isGuest, type AccessRole } from '../../domain/access/roles';
import { EXPORT_POLICIES } from '../../domain/exports/export-policy';
import { Count, Name, TenantParams, Time, timeOf, optionalTimeOf } from '../../platform/http/names';
import { PageQuery, pageOf } from '../../platform/http/paging';
import { declareRoute } from '../../platform/http/route';
import type { ListedTenant } from './tenants.query';
import { CreatedInvitationView, InvitationTerms } from '../invitations/invitations.schemas';
import { LabelSelectorQuery, labelsOf, LabelsView, LabelValue } from '../../platform/http/labels.schemas';
import { MemberBody } from '../identity/identity.schemas';
import { FirstQuota } from '../quota/quota.schemas';
import { lineOf } from '../../platform/http/line.schemas';

const Line = lineOf('must not contain control characters').min(1);
const DisplayName = Line.max(200);
const Reason = Line.max(300);
const ExportPolicy = z
  .enum(EXPORT_POLICIES)
  .describe(
    'Whether it may export clusters. default follows CLUSTER_EXPORT; only allow-suspended holds during a suspension.',
  );

export const TenantView = z
  .strictObject({
    name: z.string(),
    displayName: z.string(),
    labels: LabelsView.describe(
      'Set by operators, for example to a customer number. The tenant can read them.',
    ),
    createdAt: Time,
    state: z.enum(['Active', 'Suspended', 'Deleted']),
    suspension: z.strictObject({ at: Time, reason: z.string() }).nullable(),
    exportPolicy: ExportPolicy,
    deletedAt: Time.nullable(),
    hasAdmin: z
      .boolean()
      .optional()
      .describe(
        'Only when an operator reads one tenant: whether it has a valid admin token or an admin role binding.',
      ),
    clusters: z
      .strictObject({ total: Count, atRisk: Count, unavailable: Count, restoring: Count, unknown: Count })
      .optional()
      .describe(
        'Only in the list, for operators who may view the fleet. Planned work does not count as a problem.',
      ),
  })
  .meta({ id: 'Tenant' });

/** A tenant's labels can hold billing data, which is none of a guest's business. */
export const visibleTenant = (tenant: ListedTenant, { role }: { readonly role: AccessRole }): ListedTenant =>
  isGuest(role) ? { ...tenant, labels: {} } : tenant;

export function presentTenant(tenant: ListedTenant): z.output<typeof TenantView> {
  const { name, displayName, suspension, deletedAt, hasAdmin, clusters } = tenant;
  return {
    name,
    displayName,
    labels: tenant.labels ?? {},
    createdAt: timeOf(tenant.createdAt),
    state: deletedAt !== null ? 'Deleted' : suspension !== null ? 'Suspended' : 'Active',
    suspension: suspension && { at: suspension.at, reason: suspension.reason },
    exportPolicy: tenant.exportPolicy ?? 'default',
    deletedAt: optionalTimeOf(deletedAt),
    ...(hasAdmin !== undefined && { hasAdmin }),
    ...(clusters && { clusters }),
  };
}

export const listTenants = declareRoute({
  id: 'listTenants',
  method: 'GET',
  path: 'tenants',
  tag: 'Tenancy',
  summary: 'Lists the tenants that the caller may see',
  description: 'A tenant token sees only its own tenant.',
  access: { resource: 'tenant', verb: 'list' },
  query: z.strictObject({
    ...PageQuery,
    deleted: z.enum(['true', 'false']).default('false').describe('Lists the deleted tenants instead.'),
    labelSelector: LabelSelectorQuery,
  }),
  response: pageOf(TenantView),
});

/** A stray space would leave the tenant with an admin who cannot log in, and without an invitation. */
const FirstMember = MemberBody.refine(({ group }) => group === group.trim(), {
  path: ['group'],
  error: 'must not begin or end with a space',
}).meta({ id: 'FirstMember' });

export const createTenant = declareRoute({
  id: 'createTenant',
  method: 'POST',
  path: 'tenants',
  tag: 'Tenancy',
  summary: 'Creates a tenant, with its first members or an invitation for its first admin',
  access: { resource: 'tenant', verb: 'create' },
  body: z.strictObject({
    name: Name,
    displayName: DisplayName.optional(),
    labels: labelsOf(LabelValue).optional().describe('They appear in the usage report.'),
    quota: FirstQuota.optional(),
    members: z
      .array(FirstMember)
      .max(100)
      .optional()
      .describe(
        'The platform can add no member later. A new tenant has no cluster, so a limit must be a prefix.',
      ),
    firstAdmin: z
      .strictObject({ ...InvitationTerms, name: Name.default('admin') })
      .prefault({})
      .describe('The invitation, unless a member is an admin.'),
  }),
  status: 201,
  secret: true,
  response: z
    .strictObject({
      ...TenantView.shape,
      invitation: CreatedInvitationView.nullable().describe('Null if a member is an admin.'),
    })
    .meta({ id: 'CreatedTenant' }),
});

export const getTenant = declareRoute({
  id: 'getTenant',
  method: 'GET',
  path: 'tenants/{tenant}',
  tag: 'Tenancy',
  summary: 'Reads one tenant',
  access: { resource: 'tenant', verb: 'get' },
  params: TenantParams,
  response: TenantView,
});

export const updateTenant = declareRoute({
  id: 'updateTenant',
  method: 'PATCH',
  path: 'tenants/{tenant}',
  tag: 'Tenancy',
  summary: "Operators only: changes a tenant's display name or labels",
  description: 'Whatever the request omits stays.',
  access: { resource: 'tenant', verb: 'configure' },
  params: TenantParams,
  body: z.strictObject({
    displayName: DisplayName.optional(),
    labels: labelsOf(LabelValue.nullable()).optional().describe('Null removes a label. Other labels stay.'),
  }),
  response: TenantView,
});

export const suspendTenant = declareRoute({
  id: 'suspendTenant',
  method: 'POST',
  path: 'tenants/{tenant}:suspend',
  tag: 'Tenancy',
  summary: 'Operators only: suspends a tenant',
  description:
    'Its members can read and revoke, but change nothing and get no new credentials. Its clusters keep running, and are repaired and backed up.',
  access: { resource: 'tenant', verb: 'suspend' },
  params: TenantParams,
  body: z.strictObject({ reason: Reason.describe('Visible to the tenant.') }),
  response: TenantView,
});

export const resumeTenant = declareRoute({
  id: 'resumeTenant',
  method: 'POST',
  path: 'tenants/{tenant}:resume',
  tag: 'Tenancy',
  summary: 'Operators only: ends the suspension of a tenant',
  access: { resource: 'tenant', verb: 'resume' },
  params: TenantParams,
  response: TenantView,
});

export const setExportPolicy = declareRoute({
  id: 'setExportPolicy',
  method: 'POST',
  path: 'tenants/{tenant}:set-export-policy',
  tag: 'Tenancy',
  summary: 'Operators only: sets whether a tenant may export its clusters',
  access: { resource: 'tenant', verb: 'configure' },
  params: TenantParams,
  body: z.strictObject({ exportPolicy: ExportPolicy }),
  response: TenantView,
});

export const deleteTenant = declareRoute({
  id: 'deleteTenant',
  method: 'DELETE',
  path: 'tenants/{tenant}',
  tag: 'Tenancy',
  summary: 'Operators only: deletes a tenant that has no clusters',
  description:
    'Revokes all its credentials. Its audit log and usage records stay, so its name cannot be used again.',
  access: { resource: 'tenant', verb: 'delete' },
  params: TenantParams,
});
