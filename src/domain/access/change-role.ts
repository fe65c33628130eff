/** The rules for changing the role or the scope of a role binding or an API token. */
import { DomainError } from '../shared/errors';
import type { NamedCluster, Principal } from './principal';
import type { TokenRole } from './roles';

export interface ScopedRole {
  readonly role: TokenRole;
  /** Null means the whole tenant. */
  readonly clusters: readonly NamedCluster[] | null;
  /** The right to preview every cluster's template. */
  readonly preview?: boolean;
}

export interface GrantTerms extends ScopedRole {
  /** Null means that it has no end. */
  readonly expiresAt: Date | null;
}

const scopeKey = ({ clusters }: ScopedRole): string | undefined =>
  clusters
    ?.map(({ id, name }) => `${id} ${name}`)
    .sort()
    .join();

export const isSameRole = (a: ScopedRole, b: ScopedRole): boolean =>
  a.role === b.role && scopeKey(a) === scopeKey(b) && (a.preview ?? false) === (b.preview ?? false);

export const isSameGrant = (a: GrantTerms, b: GrantTerms): boolean =>
  isSameRole(a, b) && a.expiresAt?.getTime() === b.expiresAt?.getTime();

export const endAfter = (seconds: number | null | undefined, start: Date): Date | null =>
  typeof seconds === 'number' ? new Date(start.getTime() + seconds * 1000) : null;

export const hasExpired = ({ expiresAt }: Pick<GrantTerms, 'expiresAt'>, now: Date): boolean =>
  expiresAt !== null && expiresAt <= now;

/**
 * Which other holder of the former role a change needs, so that the tenant keeps an admin. An admin without an end can be
 * replaced only by a `lasting` one.
 */
export function neededAdmin(from: GrantTerms, to: GrantTerms, now: Date): 'lasting' | 'any' | undefined {
  if ((from.role !== 'admin' && from.role !== 'platform-admin') || hasExpired(from, now)) {
    return undefined;
  }
  if (from.expiresAt === null) {
    return to.role !== from.role || to.expiresAt !== null ? 'lasting' : undefined;
  }
  return to.role === from.role ? undefined : 'any';
}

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
