/** Defragments a healthy managed etcd when that frees enough space: in the maintenance window, after a backup, one member at a time. */
import { DEFAULT_ETCD_QUOTA_BYTES } from '../../sizes/size-tiers';
import { awaitBackup } from '../disruption/await-backup';
import { whyNotHealthy, whyNotInterrupt } from '../disruption/disruption-safety';
import { type Decision, NOTHING } from '../model/cluster-plan';
import { isInService, type ClusterSnapshot } from '../model/cluster-snapshot';
import { type ServingMember, servingMembers } from '../observe/etcd/observe-etcd-space';
import { closedWindow } from '../observe/changes/observe-window';
import { planRequestedDefragmentation } from './plan-requested-defragmentation';
import { ageMs, awaitResult, beginRound, defragment, endRound, nextMember, openRound } from './upkeep-round';
import type { EtcdUpkeep } from '../model/stored/etcd';

const MIN_FREE_BYTES = 100 * 2 ** 20;
const MIN_FREE_SHARE = 0.45;
/** Defragmenting a single-member etcd pauses the Kubernetes API, so it is done only above this database size. */
const SINGLE_MEMBER_MIN_BYTES = 0.75 * DEFAULT_ETCD_QUOTA_BYTES;
const COOLDOWN_MS = 6 * 3_600_000;
const BECAUSE = 'much of the etcd database is unused space';

export function planDefragmentation(snapshot: ClusterSnapshot): Decision {
  const { cluster, now } = snapshot;
  const requested = planRequestedDefragmentation(snapshot);
  if (requested !== undefined) {
    return requested;
  }
  if (!cluster.managed || !isInService(snapshot)) {
    return NOTHING;
  }
  const fragmented = servingMembers(snapshot).filter(isWorthwhile);
  const round = openRound(snapshot, 'fragmentation');
  if (round !== undefined) {
    return awaitResult(snapshot, round) ?? continueRound(snapshot, round, nextMember(fragmented, round));
  }
  const isDue =
    fragmented.length > 0 &&
    (cluster.etcdUpkeep === undefined || ageMs(cluster.etcdUpkeep, now) >= COOLDOWN_MS);
  return isDue && closedWindow(snapshot) === undefined && whyNotHealthy(snapshot) === undefined
    ? beginRound('fragmentation', BECAUSE)
    : NOTHING;
}

function continueRound(
  snapshot: ClusterSnapshot,
  round: EtcdUpkeep,
  next: ServingMember | undefined,
): Decision {
  if (next === undefined) {
    return endRound('done', 'no member is left to defragment');
  }
  if (closedWindow(snapshot) !== undefined) {
    return endRound('done', 'the maintenance window has closed');
  }
  return (
    awaitBackup(snapshot, 'request', round.startedAt) ??
    whyNotInterrupt(snapshot, next, { action: 'DefragmentEtcd', what: 'its defragmentation' }) ??
    defragment(snapshot, next, BECAUSE)
  );
}

function isWorthwhile({ etcd: { sizeBytes = 0, usedBytes = sizeBytes, members } }: ServingMember): boolean {
  const isFragmented = sizeBytes - usedBytes >= Math.max(MIN_FREE_BYTES, sizeBytes * MIN_FREE_SHARE);
  return isFragmented && (members.length > 1 || sizeBytes >= SINGLE_MEMBER_MIN_BYTES);
}
