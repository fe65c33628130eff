/** The caller: a token, its role and its tenant. */
import { supportReach, supportRoleOn, type ClusterRef, type SupportGrant } from '../support/support-grant';
import type { AccessRole } from './roles';

export interface Principal {
  readonly tokenId: string;
  /** The token's or user's name, as shown in audit entries and operations. */
  readonly name: string;
  readonly isPerson?: boolean;
  readonly tenantId: string;
  readonly tenantName: string;
  readonly role: AccessRole;
  /** The token belongs to the platform tenant. */
  readonly isPlatform: boolean;
  /** Set for an operator in a support session in this tenant. */
  readonly support?: SupportGrant;
  /** Limits the token to these clusters; absent for the whole tenant. */
  readonly clusters?: readonly NamedCluster[];
}

export interface NamedCluster {
  /** Distinguishes clusters that reuse a name. */
  readonly id: string;
  readonly name: string;
}

/** The same caller may be allowed more on one cluster than on another. */
export const roleOn = ({ role, support }: Principal, cluster: ClusterRef): AccessRole =>
  support === undefined ? role : supportRoleOn(support, cluster);

/** The clusters that a request may access, enforced by the database. Undefined means all. */
export interface ClusterScope {
  readonly of: 'support' | 'token';
  readonly clusterIds: readonly string[];
  readonly readOnly: boolean;
}

export function scopeOf(
  { support, clusters }: Principal,
  { reading }: { readonly reading: boolean },
): ClusterScope | undefined {
  if (support !== undefined) {
    return { of: 'support', ...supportReach(support, { reading }) };
  }
  // Reads that may expose secrets are audited.
  return clusters && { of: 'token', clusterIds: clusters.map(({ id }) => id), readOnly: false };
}

export interface TenantRef {
  readonly id: string;
  readonly name: string;
}
