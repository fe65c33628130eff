/** Which tokens may be made, by whom: a tenant's are its admins' to make, and the platform has a way in for those who lost theirs. */
import { DomainError } from '../shared/errors';
import { isPlatformRole, type TokenRole } from './roles';

/** The platform's staff make tokens at home; abroad, as a visitor, nothing but an admin for a tenant that has none. */
export type TokenMaker = 'tenant' | 'platform' | 'visitor';

export interface TokenWish {
  readonly maker: TokenMaker;
  readonly role: TokenRole;
  readonly forClusters: boolean;
  /** Why the platform makes an admin where there seems to be one. */
  readonly recovery: string | undefined;
}

/** As long as this whoever is admin after all can see the token in the list and in the trail, and revoke it. */
export const OBJECTION_MS = 24 * 60 * 60_000;

/** @throws TOKEN_ROLE_INVALID */
export function admitTokenRole({ maker, role, forClusters }: Omit<TokenWish, 'recovery'>): void {
  if (isPlatformRole(role) !== (maker === 'platform')) {
    throw new DomainError('invalid', 'TOKEN_ROLE_INVALID', `the role ${role} does not exist in this tenant`);
  }
  if (forClusters && role !== 'viewer' && role !== 'operator') {
    const message = `a cluster-scoped role must be viewer or operator, not ${role}`;
    throw new DomainError('invalid', 'TOKEN_ROLE_INVALID', message);
  }
}

/**
 * When the token begins to work; undefined = at once.
 * @throws TENANT_HAS_ADMIN
 */
export function admitTokenMaker(
  { maker, role, forClusters, recovery }: TokenWish,
  { hasAdmin, now }: { readonly hasAdmin: boolean; readonly now: Date },
): Date | undefined {
  if (maker !== 'visitor' || (role === 'admin' && !forClusters && !hasAdmin)) {
    return undefined;
  }
  if (role !== 'admin' || recovery === undefined) {
    const message = "the platform can create only a tenant's first admin token";
    throw new DomainError('refused', 'TENANT_HAS_ADMIN', message);
  }
  return new Date(now.getTime() + OBJECTION_MS);
}
