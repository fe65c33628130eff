import { currentReach } from '../../database/cluster-reach';
import { clusterNotFound } from '../../domain/access/cluster-not-found';
import type { NamedCluster } from '../../domain/access/principal';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import type { ClusterRepository } from './cluster.repository';

export function existing<T>(cluster: T | undefined, name: string): T {
  if (cluster === undefined) {
    throw clusterNotFound(name, currentReach()?.granted);
  }
  return cluster;
}

export async function findNamed(
  clusters: ClusterRepository,
  tx: TenantTx,
  names: readonly string[],
): Promise<readonly NamedCluster[]> {
  const found = [];
  for (const name of new Set(names)) {
    const { id } = existing(await clusters.find(tx, name), name);
    found.push({ id, name });
  }
  return found;
}
