import { DomainError } from '../shared/errors';
import { coversName, isPattern } from './cluster-patterns';
import type { ClusterScope } from './cluster-scope';
import type { NamedCluster } from './principal';

const HELP =
  'Your role is limited to some clusters, and does not pass from a deleted one to a new one of the same name. An admin can grant it with quorate token set-role or quorate member set-role, and --cluster.';

const helpFor = (granted: readonly NamedCluster[]): string =>
  granted.some(isPattern)
    ? `Your role is limited to ${granted.map(({ name }) => name).join(', ')}. quorate cluster list shows the clusters that you can reach.`
    : HELP;

/** A cluster that the caller's token is limited to is missing only if it was deleted. */
const deletionOf = (name: string, granted: readonly NamedCluster[] | undefined): string | undefined =>
  granted?.some((cluster) => !isPattern(cluster) && cluster.name === name)
    ? `the cluster ${name} that you had access to was deleted`
    : undefined;

/**
 * The error for a cluster that the caller cannot see. It is the same whether or not a cluster of that name exists.
 * @param granted the clusters that the caller's token is limited to
 */
export function clusterNotFound(name: string, granted: readonly NamedCluster[] | undefined): DomainError {
  const message = deletionOf(name, granted) ?? `there is no cluster ${name}`.trimEnd();
  return new DomainError('not-found', 'CLUSTER_NOT_FOUND', message, granted && { help: helpFor(granted) });
}

/** A limited caller creates only the clusters that its patterns cover. Throws FORBIDDEN, whether or not the name is taken. */
export function admitNewName(name: string, scope: ClusterScope | undefined): void {
  const granted = scope?.granted ?? [];
  if (scope !== undefined && !coversName(granted, name)) {
    const message = deletionOf(name, granted) ?? `this token's cluster scope does not include ${name}`;
    throw new DomainError('forbidden', 'FORBIDDEN', message, { help: helpFor(granted) });
  }
}
