/** A cluster is available when etcd has quorum and an API server answers. */
import { isQuorate } from '../../quorum/etcd-membership';
import { controlPlaneSet, type ClusterSnapshot } from '../model/cluster-snapshot';
import { observeMembership } from './observe-membership';

export function isAvailable(snapshot: ClusterSnapshot): boolean {
  const membership = observeMembership(snapshot);
  const set = controlPlaneSet(snapshot);
  return (
    membership.known &&
    isQuorate(membership.members) &&
    snapshot.machines.some((m) => m.setId === set?.id && !m.gone && m.facts?.kubernetesReady === true)
  );
}
