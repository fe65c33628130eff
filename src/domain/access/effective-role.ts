import { assertNever } from '../shared/assert-never';
import type { ScopedRole } from './change-role';
import { isPattern } from './cluster-patterns';
import type { AccessRole } from './roles';

/** The role of the access matrix that a token's role and scope amount to. */
export function roleOf({ role, clusters }: ScopedRole): AccessRole {
  if (clusters === null) {
    return role;
  }
  switch (role) {
    case 'guest':
      return 'cluster-guest';
    case 'viewer':
      return 'cluster-viewer';
    case 'operator':
      return clusters.some(isPattern) ? 'prefix-operator' : 'cluster-operator';
    case 'admin':
    case 'platform-admin':
    case 'platform-support':
    case 'platform-auditor':
      throw new Error(`the role ${role} cannot be limited to clusters`);
    default:
      return assertNever(role);
  }
}
