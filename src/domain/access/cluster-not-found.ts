import { DomainError } from '../shared/errors';
import type { NamedCluster } from './principal';

/**
 * The error for a cluster that the caller cannot see. It is the same whether or not a cluster of that name exists.
 * @param granted the clusters that the caller's token is limited to. One of those is missing only if it was deleted.
 */
export function clusterNotFound(name: string, granted: readonly NamedCluster[] | undefined): DomainError {
  const missing = `there is no cluster ${name}`.trimEnd();
  if (granted === undefined) {
    return new DomainError('not-found', 'CLUSTER_NOT_FOUND', missing);
  }
  const message = granted.some((cluster) => cluster.name === name)
    ? `the cluster ${name} that you had access to was deleted`
    : missing;
  return new DomainError('not-found', 'CLUSTER_NOT_FOUND', message, {
    help: 'Your role is limited to some clusters, and does not pass from a deleted one to a new one of the same name. An admin can grant it with quorate token set-role or quorate member set-role, and --cluster. A login must then be repeated.',
  });
}
