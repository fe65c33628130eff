import type { ConditionDraft } from '../../shared/condition';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { isAvailable } from '../observe/health/is-available';

export const AVAILABLE = 'Available';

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
