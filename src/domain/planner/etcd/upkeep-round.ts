/** Helpers shared by etcd NOSPACE recovery and routine defragmentation. */
import { leaderLast } from '../disruption/disruption-safety';
import { NOTHING, waitFor, type Decision } from '../model/cluster-plan';
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import { type ServingMember, servingMembers } from '../observe/etcd/observe-etcd-space';
import type { EtcdUpkeep } from '../model/stored/etcd';

/** How long an unconfirmed etcd defragmentation may block other disruptions. */
export const DEFRAGMENT_LIMIT_MS = 10 * 60_000;
/** The longest time a defragment call takes to reach etcd. A member that answers a later probe has finished. */
const DELIVERY_MS = 60_000;
/** The time in which a worker notices that its backup was cancelled, and closes the snapshot. */
const CANCELLATION_MS = 15_000;
/** An etcd maintenance round that is idle for this long is dropped, because its backup and compaction are outdated. */
const ABANDON_AFTER_MS = 60 * 60_000;

export function openRound(snapshot: ClusterSnapshot, cause: EtcdUpkeep['cause']): EtcdUpkeep | undefined {
  const round = snapshot.cluster.etcdUpkeep;
  return round?.cause === cause && round.outcome === undefined && idleMs(snapshot, round) < ABANDON_AFTER_MS
    ? round
    : undefined;
}

/** The time that the round's backup takes does not count. */
function idleMs({ cluster, now }: ClusterSnapshot, round: EtcdUpkeep): number {
  const { runningSince, newest, verifiedAt } = cluster.backup ?? {};
  const isInRound = (at: Date): boolean => at >= round.startedAt && ageMs(round, at) < ABANDON_AFTER_MS;
  if (runningSince !== undefined && isInRound(runningSince)) {
    return ageMs(round, runningSince);
  }
  const tookMs =
    newest && verifiedAt && isInRound(newest.takenAt) ? verifiedAt.getTime() - newest.takenAt.getTime() : 0;
  return ageMs(round, now) - tookMs;
}

/** No backup may run during a defragmentation, or from the compaction of a full etcd until it accepts writes again. */
export function excludesBackupsUntil({
  outcome,
  pending,
  quotaBytes,
  updatedAt,
}: EtcdUpkeep): Date | undefined {
  return outcome === undefined && (pending !== undefined || quotaBytes !== undefined)
    ? new Date(updatedAt.getTime() + DEFRAGMENT_LIMIT_MS)
    : undefined;
}

export const ageMs = ({ updatedAt }: EtcdUpkeep, now: Date): number => now.getTime() - updatedAt.getTime();

/** Waits until probes show the result of the latest etcd maintenance action. Undefined once they do. */
export function awaitResult(snapshot: ClusterSnapshot, round: EtcdUpkeep): Decision | undefined {
  const members = servingMembers(snapshot);
  const probedAfter = ({ factsAt }: MachineView, ms: number): boolean =>
    factsAt !== undefined && ageMs(round, factsAt) > ms;
  const isBack = members.some((m) => m.etcd.memberId === round.pending && probedAfter(m, DELIVERY_MS));
  if (round.pending !== undefined && !isBack && ageMs(round, snapshot.now) < DEFRAGMENT_LIMIT_MS) {
    const inFlight = `etcd member ${round.pending} is being defragmented`;
    return { ...waitFor({ on: 'etcd', cause: 'Defragmenting', memberId: round.pending }), inFlight };
  }
  return members.every((m) => probedAfter(m, 0)) ? undefined : waitFor({ on: 'etcd', cause: 'ProbingEtcd' });
}

/** Chooses the next etcd member to defragment: followers first, and the leader last. */
export const nextMember = (members: readonly ServingMember[], round: EtcdUpkeep): ServingMember | undefined =>
  members.filter(({ etcd }) => !round.attempted.includes(etcd.memberId)).sort(leaderLast)[0];

/** Waits until no snapshot is open. */
export function defragment(
  { cluster: { backup, etcdUpkeep }, now }: ClusterSnapshot,
  { id: machineId, hostname, etcd }: ServingMember,
  because: string,
): Decision {
  const cancelledAt = etcdUpkeep?.backupCancelledAt;
  const isClosing = cancelledAt !== undefined && now.getTime() - cancelledAt.getTime() < CANCELLATION_MS;
  if (backup?.runningSince !== undefined || isClosing) {
    return waitFor({ on: hostname, cause: 'BackupRunning' });
  }
  const next = step('DefragmentEtcd', hostname, because, { machineId, memberId: etcd.memberId });
  return { steps: [{ ...next, disruptive: true }], waiting: [] };
}

export const beginRound = (cause: EtcdUpkeep['cause'], because: string): Decision => ({
  steps: [step('BeginEtcdUpkeep', 'etcd', because, { cause })],
  waiting: [],
});

export const endRound = (outcome: 'done' | 'full', because: string): Decision => ({
  ...NOTHING,
  followUps: [step('EndEtcdUpkeep', 'etcd', because, { outcome })],
});

export const mebibytes = (bytes: number): string => `${Math.round(bytes / 2 ** 20)} MiB`;
