/** What still works in a suspended or deleted tenant. Anything not listed is refused. */
import { DomainError } from '../shared/errors';
import type { AccessKey } from './access-matrix';
import type { Principal, TenantRef } from './principal';
import { isPlatformRole, isSupportRole, type AccessRole } from './roles';

const READS: ReadonlySet<string> = new Set([
  'list',
  'get',
  'watch',
  'read',
  'read-log',
  'explain',
  'status',
  'discover',
  'export',
  'verify',
  'validate',
  'render',
  'preview',
  'list-upgrades',
  'get-upgrade',
  'plan-upgrade',
]);

/** A suspended tenant can still take its data with it, keep a restore from wiping it, and withdraw access. */
const WHILE_SUSPENDED: ReadonlySet<string> = new Set([
  'backup.download',
  'backup.cancel-restore',
  'operation.acknowledge',
  'sign-in-link.create',
  'access.revoke',
  'login.end',
  'token.delete',
  'invitation.revoke',
  'role-binding.delete',
  'webhook.delete',
  'provider-agent.revoke',
  'join-token.revoke',
  'machine-join-token.revoke',
  'support-session.end',
  'support-consent.withdraw',
]);

const NEW_CREDENTIALS: ReadonlySet<string> = new Set(['token.create', 'token.reissue', 'invitation.create']);

/** The records that outlive a tenant. */
const AFTER_DELETION: ReadonlySet<string> = new Set([
  'tenant.get',
  'audit.list',
  'audit.export',
  'audit.verify',
  'usage.get',
  'support-session.list',
]);

/** Returns why the tenant's state forbids the request, if it does. Operators can still repair a suspended tenant's clusters. */
export function refuseInTenantState(
  { principal, tenant }: { readonly principal: Principal; readonly tenant: TenantRef },
  role: AccessRole,
  { resource, verb }: AccessKey,
): DomainError | undefined {
  // A caller's own tenant is not looked up: its suspension comes with the token.
  const suspension = tenant.id === principal.tenantId ? principal.suspension : tenant.suspension;
  if (!tenant.deletedAt && !suspension) {
    return undefined;
  }
  const key = `${resource}.${verb}`;
  if (tenant.deletedAt) {
    return AFTER_DELETION.has(key)
      ? undefined
      : new DomainError('not-found', 'TENANT_DELETED', `tenant ${tenant.name} is deleted`);
  }
  const isStaff = isPlatformRole(role) || isSupportRole(role);
  const goesOn = isStaff ? !NEW_CREDENTIALS.has(key) : READS.has(verb) || WHILE_SUSPENDED.has(key);
  return goesOn ? undefined : suspensionOf({ ...tenant, suspension });
}

/** The error for a change or a new credential in a suspended tenant; undefined if it is not suspended. */
export const suspensionOf = ({ name, suspension }: TenantRef): DomainError | undefined =>
  suspension
    ? new DomainError('refused', 'TENANT_SUSPENDED', `tenant ${name} is suspended: ${suspension.reason}`)
    : undefined;
