/** Allowed, forbidden or hidden: what a caller may see but not do is forbidden, what it may not know of is hidden. */
import { findAccessRow, type AccessKey } from './access-matrix';
import { isPlatformRole, type AccessRole } from './roles';

export type AccessDecision = 'allowed' | 'forbidden' | 'hidden';

export interface AccessQuestion {
  readonly role: AccessRole;
  /** The object lives in the tenant that the caller's token belongs to (or in no tenant at all). */
  readonly ownTenant: boolean;
  readonly access: AccessKey;
  /** Whether the object is the platform's; unknown to the route guard, which admits callers with access to either. */
  readonly managed?: boolean;
}

export function decideAccess({ role, ownTenant, access, managed }: AccessQuestion): AccessDecision {
  // Tenants do not know of one another; the platform's staff know every tenant's name, and no more.
  if (!ownTenant && !isPlatformRole(role)) {
    return 'hidden';
  }
  const row = findAccessRow(access);
  const ofManaged = (row?.managed ?? row?.reach)?.[role];
  const reaches =
    managed === undefined ? [row?.reach[role], ofManaged] : [managed ? ofManaged : row?.reach[role]];
  return reaches.some((reach) => reach === 'any' || (reach === 'own' && ownTenant)) ? 'allowed' : 'forbidden';
}
