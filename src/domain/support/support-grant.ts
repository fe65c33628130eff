/** How far a support session reaches: the clusters that it names, to read; to act only where elevated. */
import type { SupportRole } from '../access/roles';

export interface SupportCluster {
  /** The session is bound to it: a later cluster of the same name is another one. */
  readonly id: string;
  readonly name: string;
  readonly elevated: boolean;
}

export interface SupportGrant {
  readonly sessionId: string;
  /** Of the token of whoever opened it. */
  readonly staff: string;
  readonly staffTenantId: string;
  readonly reason: string;
  readonly expiresAt: Date;
  readonly clusters: readonly SupportCluster[];
}

/** By what a request names, or by what a row is. */
export type ClusterRef = Readonly<Partial<Record<'id' | 'name', string | undefined>>>;

export function supportRoleOn({ clusters }: SupportGrant, cluster: ClusterRef): SupportRole {
  return clusters.some((one) => one.elevated && (one.id === cluster.id || one.name === cluster.name))
    ? 'support-operator'
    : 'support-viewer';
}

/** What a request may touch at all; the database holds it to that. */
export function supportReach(
  { clusters }: SupportGrant,
  { reading }: { readonly reading: boolean },
): { readonly clusterIds: readonly string[]; readonly readOnly: boolean } {
  const reached = reading ? clusters : clusters.filter(({ elevated }) => elevated);
  return { clusterIds: reached.map(({ id }) => id), readOnly: reading };
}
