import { isPattern } from './cluster-patterns';
import type { NamedCluster, Principal } from './principal';
import { supportReach } from './support-grant';

/** The clusters that a request may access, enforced by the database. Undefined means all. */
export interface ClusterScope {
  readonly of: 'support' | 'token';
  readonly clusterIds: readonly string[];
  /** The patterns of names that it also reaches, such as `pr-*`. */
  readonly patterns: readonly string[];
  readonly readOnly: boolean;
  /** A token's clusters with their names, to explain a refusal. */
  readonly granted?: readonly NamedCluster[];
}

export function scopeOf(
  { support, clusters }: Principal,
  { reading }: { readonly reading: boolean },
): ClusterScope | undefined {
  if (support !== undefined) {
    return { of: 'support', patterns: [], ...supportReach(support, { reading }) };
  }
  // Not read-only even for reads, because those that may expose secrets write an audit entry.
  return (
    clusters && {
      of: 'token',
      clusterIds: clusters.filter((one) => !isPattern(one)).map(({ id }) => id),
      patterns: clusters.filter(isPattern).map(({ name }) => name),
      readOnly: false,
      granted: clusters,
    }
  );
}
