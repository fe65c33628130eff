import { isPattern } from '../domain/access/cluster-patterns';
import type { NamedCluster } from '../domain/access/principal';
import { clientOf } from './prisma/prisma-tenant-unit-of-work';
import type { TenantTx } from './tenant-unit-of-work';

interface ClusterGrant {
  /** Null means the whole tenant. */
  readonly clusters: readonly NamedCluster[] | null;
}

export interface DeletedClusters {
  /** The names of the grant's clusters that no longer exist. It does not cover a later cluster of the same name. */
  readonly deletedClusters: readonly string[];
}

const namedClusters = ({ clusters }: ClusterGrant): NamedCluster[] =>
  (clusters ?? []).filter((one) => !isPattern(one));

/** Marks the deleted clusters of role bindings or tokens, with one query. */
export async function markDeletedClusters<G extends ClusterGrant>(
  tx: TenantTx,
  grants: readonly G[],
): Promise<(G & DeletedClusters)[]> {
  const ids = grants.flatMap(namedClusters).map(({ id }) => id);
  const found =
    ids.length === 0
      ? []
      : await clientOf(tx).$queryRaw<{ id: string }[]>`
    SELECT id::text FROM clusters WHERE id = ANY (${ids}::uuid[])`;
  const existing = new Set(found.map(({ id }) => id));
  return grants.map((grant) => ({
    ...grant,
    deletedClusters: namedClusters(grant)
      .filter(({ id }) => !existing.has(id))
      .map(({ name }) => name),
  }));
}
