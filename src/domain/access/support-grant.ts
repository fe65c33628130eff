/** A support session's scope: read access to its clusters, and write access where elevated. */
import type { SupportRole } from './roles';

export interface SupportCluster {
  /** The cluster ID, which distinguishes clusters that reuse a name. */
  readonly id: string;
  readonly name: string;
  readonly elevated: boolean;
}

export interface SupportGrant {
  readonly sessionId: string;
  /** The name of the operator's token. */
  readonly staff: string;
  readonly reason: string;
  readonly expiresAt: Date;
  readonly clusters: readonly SupportCluster[];
}

export type ClusterRef = Readonly<Partial<Record<'id' | 'name', string | undefined>>>;

export function supportRoleOn({ clusters }: SupportGrant, cluster: ClusterRef): SupportRole {
  return clusters.some((one) => one.elevated && (one.id === cluster.id || one.name === cluster.name))
    ? 'support-operator'
    : 'support-viewer';
}

/** The clusters that a request may access, enforced by the database. */
export function supportReach(
  { clusters }: SupportGrant,
  { reading }: { readonly reading: boolean },
): { readonly clusterIds: readonly string[]; readonly readOnly: boolean } {
  const reached = reading ? clusters : clusters.filter(({ elevated }) => elevated);
  return { clusterIds: reached.map(({ id }) => id), readOnly: reading };
}
