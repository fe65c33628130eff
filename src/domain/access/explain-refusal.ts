/** Explains which token a denied request needs and how to send it, based on the access matrix. */
import { findAccessRow, type AccessKey, type AccessRow } from './access-matrix';
import { decideAccess } from './decide-access';
import {
  isClusterRole,
  isPlatformRole,
  isSupportRole,
  PLATFORM_ROLES,
  TENANT_ROLES,
  type AccessRole,
} from './roles';

export interface AccessRefusal {
  readonly role: AccessRole;
  readonly access: AccessKey;
  readonly tenantName: string;
  /** The object belongs to the caller's tenant. */
  readonly ownTenant: boolean;
}

export interface Explained {
  readonly message: string;
  readonly help: string;
}

export function explainRefusal(refusal: AccessRefusal): Explained {
  const { role, access, tenantName, ownTenant } = refusal;
  const where = ownTenant ? '' : ` in tenant ${tenantName}`;
  return {
    message: needsPlatformRole(refusal)
      ? `this request requires a platform role, not ${role}`
      : `role ${role} may not ${access.verb} ${access.resource}${where}`,
    help: helpFor(refusal),
  };
}

/** The roles that may act. Some actions exist only for objects that the platform owns. */
function reachOf(access: AccessKey): AccessRow['reach'] {
  const { reach = {}, managed = {} } = findAccessRow(access) ?? {};
  return Object.keys(reach).length === 0 ? managed : reach;
}

function needsPlatformRole({ role, access }: AccessRefusal): boolean {
  const roles = Object.keys(reachOf(access)) as AccessRole[];
  return !isPlatformRole(role) && roles.length > 0 && roles.every(isPlatformRole);
}

/** How platform staff get a support session that may do this. Undefined if none may, or if they cannot open one. */
function adviseSupportSession({ role, access, tenantName, ownTenant }: AccessRefusal): string | undefined {
  const { reach = {} } = findAccessRow(access) ?? {};
  const mayOpen =
    decideAccess({ role, ownTenant, access: { resource: 'support-session', verb: 'open' } }) === 'allowed';
  if (ownTenant || !mayOpen || reach['support-operator'] === undefined) {
    return undefined;
  }
  const open = `Open a support session, and pass its --context: quorate support open --tenant ${tenantName} --cluster NAME --reason WHY.`;
  return reach['support-viewer'] === undefined
    ? `${open} A platform admin must also elevate it: quorate support elevate SESSION --tenant ${tenantName} --cluster NAME --reason WHY.`
    : open;
}

function helpFor(refusal: AccessRefusal): string {
  const session = adviseSupportSession(refusal);
  if (session === undefined) {
    return adviseToken(refusal);
  }
  const { managed } = findAccessRow(refusal.access) ?? {};
  const isForAdmins = refusal.role !== 'platform-admin' && managed?.['platform-admin'] !== undefined;
  return isForAdmins
    ? `${session} On a managed control plane, the role platform-admin needs no session.`
    : session;
}

function adviseToken({ role, access, tenantName, ownTenant }: AccessRefusal): string {
  const reach = reachOf(access);
  if (isSupportRole(role)) {
    return reach['support-operator'] === undefined
      ? 'Support sessions cannot do this; ask the tenant.'
      : 'Elevate the session on this cluster: quorate support elevate SESSION --cluster NAME --reason WHY.';
  }
  const tenantRoles = TENANT_ROLES.filter((one) => reach[one] !== undefined);
  if (tenantRoles.length === 0) {
    const platformRoles = PLATFORM_ROLES.filter((one) => reach[one] !== undefined);
    if (!ownTenant && reach[role] === 'any') {
      return "Operators can do this only on the platform's own machines; ask the tenant.";
    }
    return platformRoles.length === 0
      ? 'Only a support session can do this: run quorate support open as a platform operator, then pass its --context.'
      : `Use a platform token with the role ${listed(platformRoles)}.`;
  }
  if (!isPlatformRole(role)) {
    const isForAll = isClusterRole(role) && reach['cluster-operator'] === undefined;
    const orPrefix = reach['prefix-operator'] === undefined ? '' : ' or for a prefix';
    const token = isForAll ? `a token for the whole tenant${orPrefix}` : 'a token';
    const orRight =
      findAccessRow(access)?.byPreviewRight === true ? ' The right --preview is enough too.' : '';
    return `Ask an admin of tenant ${tenantName} for ${token} with the role ${listed(tenantRoles)}.${orRight}`;
  }
  return adviseStaff({ role, access, tenantName, ownTenant }, tenantRoles);
}

/** For what tenants can do. Staff hold no tenant's token, so another platform role is the better advice. */
function adviseStaff(
  { access, tenantName, ownTenant }: AccessRefusal,
  tenantRoles: readonly AccessRole[],
): string {
  const platformRoles = PLATFORM_ROLES.filter(
    (role) => decideAccess({ role, ownTenant, access, managed: false }) === 'allowed',
  );
  if (platformRoles.length > 0) {
    return `Use a platform token with the role ${listed(platformRoles)}.`;
  }
  const whose = ownTenant ? 'a tenant other than the platform' : `tenant ${tenantName}`;
  const named = ownTenant ? 'NAME' : tenantName;
  return (
    `Use a token of ${whose} with the role ${listed(tenantRoles)}: ` +
    `pass --tenant ${named} or set QUORATE_TENANT, and put the token in QUORATE_TOKEN (over HTTP, in Authorization: Bearer).`
  );
}

const listed = (roles: readonly AccessRole[]): string =>
  [roles.slice(0, -1).join(', '), roles.at(-1) ?? ''].filter((part) => part !== '').join(' or ');
