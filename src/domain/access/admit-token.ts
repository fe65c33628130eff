/** Who may create which tokens. Tenant admins create their own; the platform can recover a tenant that lost its admins. */
import { DomainError } from '../shared/errors';
import { isPlatformRole, type TokenRole } from './roles';
import type { Principal, TenantRef } from './principal';

/** `visitor`: a platform operator acting in another tenant, who may create only an admin token. */
export type TokenMaker = 'tenant' | 'platform' | 'visitor';

export const makerOf = ({ isPlatform, tenantId }: Principal, tenant: TenantRef): TokenMaker =>
  isPlatform ? (tenant.id === tenantId ? 'platform' : 'visitor') : 'tenant';

export interface TokenRequest {
  readonly maker: TokenMaker;
  readonly role: TokenRole;
  readonly forClusters: boolean;
  /** The reason for creating an admin token although the tenant has one. */
  readonly recovery: string | undefined;
}

/** Time in which an existing admin can notice and revoke a recovery token. */
export const OBJECTION_MS = 24 * 60 * 60_000;

const LIMITABLE: readonly TokenRole[] = ['guest', 'viewer', 'operator'];

/** Checks that the role fits the tenant and scope. @throws TOKEN_ROLE_INVALID */
export function admitTokenRole({ maker, role, forClusters }: Omit<TokenRequest, 'recovery'>): void {
  if (isPlatformRole(role) !== (maker === 'platform')) {
    throw new DomainError('invalid', 'TOKEN_ROLE_INVALID', `the role ${role} does not exist in this tenant`);
  }
  if (forClusters && !LIMITABLE.includes(role)) {
    const message = `a cluster-scoped role must be guest, viewer or operator, not ${role}`;
    throw new DomainError('invalid', 'TOKEN_ROLE_INVALID', message, {
      help: 'Choose one of those roles, or name no cluster. With set-role, --all-clusters removes an existing limit.',
    });
  }
}

/**
 * Returns when the new token becomes valid; undefined means immediately.
 * @throws TENANT_HAS_ADMIN
 */
export function admitTokenMaker(
  { maker, role, forClusters, recovery }: TokenRequest,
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

/** No platform role reads a tenant's templates. @throws TOKEN_ROLE_INVALID */
export function admitPreview(maker: TokenMaker, preview: boolean): void {
  if (preview && maker === 'platform') {
    throw new DomainError(
      'invalid',
      'TOKEN_ROLE_INVALID',
      'a platform role cannot have the right to preview',
      {
        help: "Ask a tenant's admin for that right in the tenant.",
      },
    );
  }
}
