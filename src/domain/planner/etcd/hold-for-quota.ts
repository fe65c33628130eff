/** Blocks a resize to a tier whose quota is smaller than etcd's data: etcd would become read-only. */
import { etcdQuotaOf } from '../../tiers/size-tiers';
import { type Decision, NOTHING } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { servingMembers } from '../observe/observe-etcd-space';
import { mebibytes, waitForEtcd } from './upkeep-round';

export function holdForQuota(snapshot: ClusterSnapshot): Decision {
  const quota = etcdQuotaOf(snapshot.cluster.spec.controlPlane.source);
  const used = Math.max(0, ...servingMembers(snapshot).map(({ etcd }) => etcd.usedBytes ?? 0));
  if (quota === undefined || used <= quota || !snapshot.requests.some(({ outdated }) => outdated)) {
    return NOTHING;
  }
  const holds = `etcd holds ${mebibytes(used)}, but the new size allows ${mebibytes(quota)}: delete Kubernetes objects or choose a larger size`;
  return { ...waitForEtcd(holds), holds };
}
