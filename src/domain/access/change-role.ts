/** The rules for changing the role or the scope of a role binding or an API token. */
import { DomainError } from '../shared/errors';
import type { NamedCluster, Principal } from './principal';
import type { TokenRole } from './roles';

export interface ScopedRole {
  readonly role: TokenRole;
  /** Null means the whole tenant. */
  readonly clusters: readonly NamedCluster[] | null;
}

/** The other roles whose permissions a role has. Neither of `platform-support` and `platform-auditor` has the other's. */
const INCLUDED: Readonly<Record<TokenRole, readonly TokenRole[]>> = {
  viewer: [],
  operator: ['viewer'],
  admin: ['viewer', 'operator'],
  'platform-auditor': [],
  'platform-support': [],
  'platform-admin': ['platform-auditor', 'platform-support'],
};

/** Whether the change takes away a permission or a cluster, even if it also adds others. */
export function isDemotion(from: ScopedRole, to: ScopedRole): boolean {
  if (from.role !== to.role && !INCLUDED[to.role].includes(from.role)) {
    return true;
  }
  const kept = to.clusters?.map(({ id }) => id);
  return kept !== undefined && (from.clusters?.some(({ id }) => !kept.includes(id)) ?? true);
}

export const isSameGrant = (a: ScopedRole, b: ScopedRole): boolean => !isDemotion(a, b) && !isDemotion(b, a);

/** Whether the change needs another holder of the former role, so that the tenant keeps an admin. */
export const endsAdmin = (from: ScopedRole, to: ScopedRole): boolean =>
  (from.role === 'admin' || from.role === 'platform-admin') && to.role !== from.role;

/**
 * Ends a request or stream that was admitted under a former role. A token keeps its secret when its role or scope changes,
 * but gets a new ID.
 */
export function requireSameToken(admittedId: string, current: Pick<Principal, 'tokenId'>): void {
  if (current.tokenId !== admittedId) {
    throw new DomainError('forbidden', 'FORBIDDEN', 'the role of your token changed during this request', {
      help: 'Repeat the request.',
    });
  }
}
