import { AsyncLocalStorage } from 'node:async_hooks';
import type { ClusterScope } from '../domain/access/cluster-scope';

/**
 * Limits the current work to the clusters of a support session or cluster-scoped token. The unit of work enforces it on
 * every transaction. Without one, the whole tenant is accessible.
 */
export interface ClusterReach extends ClusterScope {
  readonly tenantId: string;
}

const storage = new AsyncLocalStorage<ClusterReach>();

export function withinReach<T>(reach: ClusterReach, work: () => T): T {
  return storage.run(reach, work);
}

export function currentReach(): ClusterReach | undefined {
  return storage.getStore();
}
