import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { doubtLoss } from '../observe/etcd/quorum-loss';

/** Takes the place of the advice to restore while the members may only look lost. */
export function adviseOnDoubtfulLoss(snapshot: ClusterSnapshot): string | undefined {
  const doubt = doubtLoss(snapshot);
  const who = snapshot.cluster.managed ? 'A platform operator must check' : 'Check';
  return doubt && `etcd may be healthy: ${doubt}. ${who} what runs on the control-plane machines.`;
}
