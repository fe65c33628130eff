/** Blocks a resize to a tier whose quota is smaller than etcd's data: etcd would become read-only. */
import { etcdQuotaOf } from '../../sizes/size-tiers';
import { type Decision, NOTHING } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { isOutOfSpace, servingMembers } from '../observe/etcd/observe-etcd-space';
import { mebibytes, waitForEtcd } from './upkeep-round';

export function holdForQuota(snapshot: ClusterSnapshot): Decision {
  const quota = etcdQuotaOf(snapshot.cluster.spec.controlPlane.source);
  const used = Math.max(0, ...servingMembers(snapshot).map(({ etcd }) => etcd.usedBytes ?? 0));
  if (quota === undefined || used <= quota || !isResizing(snapshot)) {
    return NOTHING;
  }
  const holds = `etcd holds ${mebibytes(used)}, but the new size allows ${mebibytes(quota)}: delete Kubernetes objects or choose a larger size`;
  return { ...waitForEtcd(holds), holds };
}

/** Two sizes may differ only in their quota, which a config change applies without new machines. */
const isResizing = (snapshot: ClusterSnapshot): boolean =>
  snapshot.requests.some(({ outdated }) => outdated) ||
  (!isOutOfSpace(snapshot) && servingMembers(snapshot).some((m) => m.configHash !== m.desiredConfigHash));
