import { servesKubernetes } from '../../machines/machine-outages';
import type { ConditionDraft } from '../../shared/condition';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { isAvailable } from '../observe/health/is-available';

export const AVAILABLE = 'Available';

export function availableCondition(snapshot: ClusterSnapshot): ConditionDraft {
  const type = AVAILABLE;
  if (isAvailable(snapshot)) {
    const message = 'etcd has quorum and the Kubernetes API is available';
    return { type, status: 'True', reason: 'Serving', message };
  }
  const serves = snapshot.machines.some(
    ({ role, gone, facts }) =>
      role === 'control-plane' && !gone && facts !== undefined && servesKubernetes(facts),
  );
  if (serves) {
    const message = "the Kubernetes API is serving, but etcd's quorum is not confirmed";
    return { type, status: 'Unknown', reason: 'MembershipUnknown', message };
  }
  const message = 'etcd quorum is unconfirmed or the Kubernetes API is unavailable';
  return { type, status: 'False', reason: 'NotServing', message };
}
