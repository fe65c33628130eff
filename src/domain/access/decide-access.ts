/** Decides access: forbidden if the caller may see the object but not act, hidden if it may not know of it. */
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
  // Tenants are hidden from each other. Operators see only their names.
  if (!ownTenant && !isPlatformRole(role)) {
    return 'hidden';
  }
  const row = findAccessRow(access);
  const ofManaged = (row?.managed ?? row?.reach)?.[role];
  const reaches =
    managed === undefined ? [row?.reach[role], ofManaged] : [managed ? ofManaged : row?.reach[role]];
  return reaches.some((reach) => reach === 'any' || (reach === 'own' && ownTenant)) ? 'allowed' : 'forbidden';
}
