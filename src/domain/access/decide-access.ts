/** Decides access: `forbidden` if the caller may see the object but not act on it, `hidden` if it may not see it. */
import { findAccessRow, type AccessKey, type AccessRow } from './access-matrix';
import { isPlatformRole, type AccessRole } from './roles';

export type AccessDecision = 'allowed' | 'forbidden' | 'hidden';

export interface AccessQuestion {
  readonly role: AccessRole;
  /** The object belongs to the caller's tenant, or to no tenant. */
  readonly ownTenant: boolean;
  readonly access: AccessKey;
  /** Whether the platform owns the object. Absent in the route guard, which admits callers allowed in either case. */
  readonly managed?: boolean;
  /** The caller has the right `preview` beside the role. */
  readonly mayPreview?: boolean | undefined;
}

export function decideAccess({
  role,
  ownTenant,
  access,
  managed,
  mayPreview,
}: AccessQuestion): AccessDecision {
  // Tenants are hidden from each other. Operators see only their names.
  if (!ownTenant && !isPlatformRole(role)) {
    return 'hidden';
  }
  const row = findAccessRow(access);
  if (ownTenant && hasRightTo(row, mayPreview)) {
    return 'allowed';
  }
  const ofManaged = (row?.managed ?? row?.reach)?.[role];
  const reaches =
    managed === undefined ? [row?.reach[role], ofManaged] : [managed ? ofManaged : row?.reach[role]];
  return reaches.some((reach) => reach === 'any' || (reach === 'own' && ownTenant)) ? 'allowed' : 'forbidden';
}

const hasRightTo = (row: AccessRow | undefined, mayPreview = false): boolean =>
  mayPreview && row?.byPreviewRight === true;
