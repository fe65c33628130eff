/** A cluster is available when etcd has quorum and an API server answers. */
import { isQuorate } from '../../quorum/etcd-membership';
import type { ConditionDraft } from '../../shared/condition';
import { controlPlaneSet, type ClusterSnapshot } from '../model/cluster-snapshot';
import { observeMembership } from '../observe/observe-membership';

export const AVAILABLE = 'Available';

export function isAvailable(snapshot: ClusterSnapshot): boolean {
  const membership = observeMembership(snapshot);
  const set = controlPlaneSet(snapshot);
  return (
    membership.known &&
    isQuorate(membership.members) &&
    snapshot.machines.some((m) => m.setId === set?.id && !m.gone && m.facts?.kubernetesReady === true)
  );
}

export const availableCondition = (snapshot: ClusterSnapshot): ConditionDraft =>
  isAvailable(snapshot)
    ? {
        type: AVAILABLE,
        status: 'True',
        reason: 'Serving',
        message: 'etcd has quorum and the Kubernetes API is available',
      }
    : {
        type: AVAILABLE,
        status: 'False',
        reason: 'NotServing',
        message: 'etcd quorum is unconfirmed or the Kubernetes API is unavailable',
      };
