/**
 * Recovers etcd from a NOSPACE alarm: back up, compact, defragment each member, disarm the alarm. The API server cannot
 * compact etcd during the alarm, because its compactor writes a key first.
 */
import { tryBackup } from '../disruption/await-backup';
import { NOTHING, waitFor, type Decision } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import { isOutOfSpace, servingMembers } from '../observe/etcd/observe-etcd-space';
import {
  ageMs,
  awaitResult,
  beginRound,
  defragment,
  endRound,
  mebibytes,
  nextMember,
  openRound,
} from './upkeep-round';
import type { EtcdUpkeep } from '../model/stored/etcd';

/** If etcd still fills this share of its quota after defragmentation, its NOSPACE alarm would return at once. */
const FULL_SHARE = 0.95;
const RETRY_MS = { done: 60_000, full: 15 * 60_000 } as const;
const BECAUSE = 'etcd reached its quota and rejects writes';

export function planSpaceRecovery(snapshot: ClusterSnapshot): Decision {
  const { cluster, now } = snapshot;
  if (cluster.bootstrappedAt === undefined) {
    return NOTHING;
  }
  const round = openRound(snapshot, 'no-space');
  if (round !== undefined) {
    return awaitResult(snapshot, round) ?? continueRound(snapshot, round);
  }
  if (!isOutOfSpace(snapshot)) {
    return NOTHING;
  }
  const last = cluster.etcdUpkeep;
  const isTooSoon =
    last?.cause === 'no-space' &&
    last.updatedAt > cluster.bootstrappedAt &&
    (ageMs(last, now) < RETRY_MS[last.outcome ?? 'done'] || awaitsFirstBackup(snapshot, last));
  return isTooSoon ? waitFor({ on: 'etcd', cause: 'EtcdFull' }) : beginRound('no-space', BECAUSE);
}

/** Retries would otherwise cancel every backup of a large etcd that stays full, which then needs one most. */
function awaitsFirstBackup({ cluster: { backup } }: ClusterSnapshot, last: EtcdUpkeep): boolean {
  const hasOne = backup?.newest !== undefined && backup.newest.takenAt >= last.startedAt;
  return last.outcome === 'full' && backup?.runningSince !== undefined && !hasOne;
}

/** An unreachable etcd member does not stop NOSPACE recovery, because it cannot be replaced during the alarm. */
function continueRound(snapshot: ClusterSnapshot, round: EtcdUpkeep): Decision {
  const members = servingMembers(snapshot);
  const via = members.find(({ etcd }) => etcd.alarms.length > 0);
  if (via === undefined || !isOutOfSpace(snapshot)) {
    return members.length === 0 ? NOTHING : endRound('done', 'no space recovery is needed');
  }
  const fields = { machineId: via.id };
  // Compaction also cancels a running backup, so it is repeated for one that has begun in a long break of the round.
  if (round.quotaBytes === undefined || snapshot.cluster.backup?.runningSince !== undefined) {
    const { waiting, ...backup } =
      snapshot.cluster.restore === undefined ? tryBackup(snapshot, 'request', round.startedAt, 0) : {};
    return (
      waiting ?? { steps: [step('CompactEtcd', 'etcd', BECAUSE, { ...fields, ...backup })], waiting: [] }
    );
  }
  const next = nextMember(members, round);
  if (next !== undefined) {
    return defragment(snapshot, next, BECAUSE);
  }
  return largestSize(snapshot) < round.quotaBytes * FULL_SHARE
    ? { steps: [step('DisarmEtcdAlarm', 'etcd', describeUse(snapshot, round), fields)], waiting: [] }
    : endRound('full', describeFull(snapshot, round));
}

export function describeNoSpace(snapshot: ClusterSnapshot): string {
  const round = snapshot.cluster.etcdUpkeep;
  return round?.outcome === 'full' ? describeFull(snapshot, round) : `${BECAUSE}; reclaiming space`;
}

function describeFull(snapshot: ClusterSnapshot, round: EtcdUpkeep): string {
  const larger = snapshot.cluster.managed ? 'restore a backup to a larger size' : 'raise quota-backend-bytes';
  const fix =
    round.compactionFailed === true
      ? "compaction failed; check that Quorate can reach etcd's client port"
      : `delete Kubernetes objects, or ${larger}`;
  return `${describeUse(snapshot, round)} after defragmentation and rejects writes: ${fix}`;
}

const describeUse = (snapshot: ClusterSnapshot, { quotaBytes = 0 }: EtcdUpkeep): string =>
  `etcd uses ${mebibytes(largestSize(snapshot))} of its ${mebibytes(quotaBytes)} quota`;

const largestSize = (snapshot: ClusterSnapshot): number =>
  Math.max(0, ...servingMembers(snapshot).map(({ etcd }) => etcd.sizeBytes ?? 0));
