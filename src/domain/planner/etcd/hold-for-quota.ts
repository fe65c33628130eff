/** Blocks a resize to a tier whose quota is smaller than etcd's data: etcd would become read-only. */
import { etcdQuotaOf } from '../../sizes/size-tiers';
import { NOTHING, waitFor, type Decision } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { isOutOfSpace, servingMembers } from '../observe/etcd/observe-etcd-space';

export function holdForQuota(snapshot: ClusterSnapshot): Decision {
  const quota = etcdQuotaOf(snapshot.cluster.spec.controlPlane.source);
  const used = Math.max(0, ...servingMembers(snapshot).map(({ etcd }) => etcd.usedBytes ?? 0));
  if (quota === undefined || used <= quota || !isResizing(snapshot)) {
    return NOTHING;
  }
  return {
    ...waitFor({ on: 'etcd', cause: 'EtcdTooLarge', usedBytes: used, quotaBytes: quota }),
    holds: 'etcd holds more data than the new size allows',
  };
}

/** Two sizes may differ only in their quota, which a config change applies without new machines. */
const isResizing = (snapshot: ClusterSnapshot): boolean =>
  snapshot.requests.some(({ outdated }) => outdated) ||
  (!isOutOfSpace(snapshot) && servingMembers(snapshot).some((m) => m.configHash !== m.desiredConfigHash));
