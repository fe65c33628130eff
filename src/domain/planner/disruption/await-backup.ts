/** Requests a backup once, and waits for it before a risky step. */
import { LONGEST_TRANSFER_MS } from '../../backups/transfer-progress';
import { hasOutageFor } from '../../machines/machine-outages';
import { formatTime } from '../../shared/format-time';
import { latestOf } from '../../shared/latest-of';
import { waitFor, type Contribution, type Decision } from '../model/cluster-plan';
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { step, type WithoutBackup } from '../model/cluster-step';
import { hasConfig } from '../observe/health/machine-health';
import { hasFreshBackup } from '../observe/etcd/observe-backups';
import { hasTimedOut } from '../observe/health/has-timed-out';

/** How long to wait for a requested backup before requesting it again. */
const ASK_AGAIN_MS = 10 * 60_000;

/** How long to wait for an optional backup. */
const ATTEMPT_MS = 3 * 60_000;
/** How long a cluster deletion waits for its final backup. Backups queue up when many clusters are deleted. */
const DELETION_LIMIT_MS = 60 * 60_000;
/** How long every etcd member must be down before an optional backup is skipped. */
export const ETCD_WAIT_MS = 5 * 60_000;
/** How long a running backup can delay a machine's repair. */
export const RUNNING_LIMIT_MS = 30 * 60_000;

type BackupOccasion = 'upgrade' | 'deletion' | 'request';

/** Makes an upgrade wait for a backup. Undefined if a fresh one exists, backups are off, or the user waived it. */
export const awaitFreshBackup = (snapshot: ClusterSnapshot): Contribution | undefined =>
  hasFreshBackup(snapshot) || snapshot.cluster.unprotectedUpgrade
    ? undefined
    : awaitBackup(snapshot, 'upgrade', recentlyOf(snapshot));

/** Gives a backup that the user has waived one attempt, for an upgrade that is safer with it. */
export function awaitWaivedBackup(snapshot: ClusterSnapshot): Contribution | undefined {
  const since = recentlyOf(snapshot);
  const { backup: { askedAt, lastFailure, failedAt } = {}, bootstrappedAt } = snapshot.cluster;
  // An attempt may have failed long before the latest request.
  const earliestMs = Math.max(
    snapshot.now.getTime() - RUNNING_LIMIT_MS - ASK_AGAIN_MS,
    bootstrappedAt?.getTime() ?? 0,
  );
  const hasFailed =
    askedAt !== undefined &&
    askedAt >= since &&
    lastFailure !== undefined &&
    latestOf(lastFailure.at, failedAt).getTime() >= earliestMs;
  return hasFailed && !isBackupRunning(snapshot, LONGEST_TRANSFER_MS)
    ? undefined
    : awaitBackup(snapshot, 'upgrade', since);
}

/** A request from before a restore says nothing about the restored etcd. */
const recentlyOf = ({ now, cluster }: ClusterSnapshot): Date =>
  new Date(Math.max(now.getTime() - ASK_AGAIN_MS, cluster.bootstrappedAt?.getTime() ?? 0));

/** Wraps an upgrade planner, so that a patch upgrade begins with a backup. */
export const afterPatchBackup =
  (decide: (snapshot: ClusterSnapshot) => Decision) =>
  (snapshot: ClusterSnapshot): Decision => {
    const decision = decide(snapshot);
    const since = decision.steps.length === 0 ? undefined : snapshot.cluster.maintenance?.patchedAt;
    return { ...decision, ...(since && awaitBackup(snapshot, 'upgrade', since)) };
  };

/** The state of an optional backup. Both fields are absent if the backup exists, or backups are off. */
export interface BackupAttempt extends WithoutBackup {
  readonly waiting?: Contribution;
}

/**
 * Makes a cluster's deletion wait for a final backup. If it is skipped because etcd is down, it is still taken
 * when a member returns before the first control-plane machine is wiped.
 */
export function awaitFinalBackup(snapshot: ClusterSnapshot): BackupAttempt {
  const { cluster, now } = snapshot;
  return cluster.bootstrappedAt !== undefined && !hasBegunWiping(snapshot)
    ? tryBackup(snapshot, 'deletion', cluster.deleteRequestedAt ?? now, LONGEST_TRANSFER_MS)
    : {};
}

const hasBegunWiping = ({ cluster, machines, requests }: ClusterSnapshot): boolean =>
  cluster.teardownStartedAt !== undefined &&
  machines.some(
    (m) =>
      m.role === 'control-plane' &&
      (m.resetAttempts !== undefined ||
        requests.some(({ id, gateOpenedAt }) => id === m.requestId && gateOpenedAt !== undefined)),
  );

/**
 * Waits for a backup taken after `since`, unless etcd stays down or the backup keeps failing. A running backup extends the
 * wait until it has run for `runningLimitMs`.
 */
export function tryBackup(
  snapshot: ClusterSnapshot,
  occasion: Exclude<BackupOccasion, 'upgrade'>,
  since: Date,
  runningLimitMs: number = RUNNING_LIMIT_MS,
): BackupAttempt {
  const { cluster, machines, now } = snapshot;
  if (awaitBackup(snapshot, occasion, since) === undefined) {
    return {};
  }
  const members = machines.filter((m) => m.role === 'control-plane' && !m.gone && hasConfig(m));
  if (members.every((m) => hasOutageFor(m, 'etcd', ETCD_WAIT_MS, now))) {
    return skip(snapshot, occasion, 'no etcd member is available');
  }
  const isOverdue = now.getTime() - since.getTime() >= DELETION_LIMIT_MS;
  // Attempts that failed while etcd was down say nothing about the next one.
  const from = isOverdue ? since : latestReturn(members, since);
  if (!isOverdue && members.every(({ history }) => history.outages?.etcd !== undefined)) {
    return { waiting: waitFor({ on: cluster.name, cause: 'BackupAwaitsEtcd' }) };
  }
  const hasFailed = (cluster.backup?.failures ?? 0) > 0;
  // A deletion also waits for a backup that is only queued. One that was paused past its limit still gets an attempt.
  const mayGiveUp = hasFailed || isOverdue || occasion !== 'deletion';
  if (mayGiveUp && hasAttemptTimedOut(snapshot, from, runningLimitMs)) {
    return skip(snapshot, occasion, hasFailed ? 'the backup failed' : 'the backup did not finish in time');
  }
  const waiting = awaitBackup(snapshot, occasion, from);
  return waiting === undefined ? {} : { waiting };
}

/** When etcd became available again, if that was after `since`: the first return of a member that is up now. */
function latestReturn(members: readonly MachineView[], since: Date): Date {
  const returns = members
    .filter(({ history }) => history.outages?.etcd === undefined)
    .map(({ history }) => (history.returnedAt ?? since).getTime());
  return returns.length === 0 ? since : new Date(Math.max(since.getTime(), Math.min(...returns)));
}

function skip({ cluster }: ClusterSnapshot, occasion: BackupOccasion, why: string): BackupAttempt {
  const { newest } = cluster.backup ?? {};
  const left = newest === undefined ? 'no backup exists' : `the newest is from ${formatTime(newest.takenAt)}`;
  return { skippedBackup: `no backup was taken before the ${nameOf(occasion)}, because ${why}; ${left}` };
}

const nameOf = (occasion: BackupOccasion): string => (occasion === 'request' ? 'repair' : occasion);

/** Makes a machine's restart wait for the backup that it might interrupt. */
export const awaitRunningBackup = (snapshot: ClusterSnapshot, hostname: string): Contribution | undefined =>
  isBackupRunning(snapshot, RUNNING_LIMIT_MS) ? waitFor({ on: hostname, cause: 'BackupRunning' }) : undefined;

function isBackupRunning({ cluster, now }: ClusterSnapshot, limitMs: number): boolean {
  const since = cluster.backup?.runningSince;
  return since !== undefined && now.getTime() - since.getTime() < limitMs;
}

function hasAttemptTimedOut(snapshot: ClusterSnapshot, since: Date, runningLimitMs: number): boolean {
  const { askedAt, verifiedAt } = snapshot.cluster.backup ?? {};
  if (askedAt === undefined || askedAt < since || isBackupRunning(snapshot, runningLimitMs)) {
    return false;
  }
  // The request may have been queued behind an earlier backup.
  return hasTimedOut(snapshot, runningLimitMs > 0 ? latestOf(askedAt, verifiedAt) : askedAt, ATTEMPT_MS);
}

/** Requests a backup and waits until one exists that was taken after `since`. `before` names the work that waits. */
export function awaitBackup(
  { cluster, now, backupsOff }: ClusterSnapshot,
  occasion: BackupOccasion,
  since: Date,
  before = `the ${nameOf(occasion)}`,
): Contribution | undefined {
  const { backup, name, spec } = cluster;
  const isThere = backup?.newest !== undefined && backup.newest.takenAt >= since;
  if (backup === undefined || backupsOff || spec.features.backupIntervalSeconds === 0 || isThere) {
    return undefined;
  }
  const { askedAt, failures } = backup;
  const wasAsked =
    askedAt !== undefined && askedAt >= since && now.getTime() - askedAt.getTime() < ASK_AGAIN_MS;
  const because = `backing up etcd before ${before}`;
  return {
    steps: wasAsked ? [] : [step('AskForBackup', name, because, { occasion })],
    waiting: [{ on: name, cause: failures > 0 ? 'BackupFailing' : 'Backup', before }],
  };
}
