/** Requests a backup once, and waits for it before a risky step. */
import { counted } from '../../shared/counted';
import type { Contribution } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import { hasFreshBackup } from '../observe/observe-backups';

/** How long to wait for a requested backup before requesting it again. */
const ASK_AGAIN_MS = 10 * 60_000;

/** How long to wait for an optional backup. */
const ATTEMPT_MS = 3 * 60_000;
/** How long a cluster deletion waits for its final backup. Backups queue up when many clusters are deleted. */
const DELETION_LIMIT_MS = 60 * 60_000;

type BackupOccasion = 'upgrade' | 'deletion' | 'request';

/** Makes an upgrade wait for a backup. Undefined if a fresh one exists, backups are off, or the user waived it. */
export const awaitFreshBackup = (snapshot: ClusterSnapshot): Contribution | undefined =>
  hasFreshBackup(snapshot) || snapshot.cluster.unprotectedUpgrade
    ? undefined
    : awaitBackup(snapshot, 'upgrade', new Date(snapshot.now.getTime() - ASK_AGAIN_MS));

/**
 * Makes a managed cluster's deletion wait for a final backup, until an attempt fails or the wait times out. A deletion
 * that was paused past the timeout still gets one attempt.
 */
export function awaitFinalBackup(snapshot: ClusterSnapshot): Contribution | undefined {
  const { cluster, machines, now } = snapshot;
  const since = cluster.deleteRequestedAt ?? now;
  const isIntact =
    cluster.bootstrappedAt !== undefined &&
    cluster.teardownStartedAt === undefined &&
    machines.some((m) => !m.gone && m.facts?.etcd !== undefined);
  const isOverdue = now.getTime() - since.getTime() >= DELETION_LIMIT_MS && hasTimedOut(snapshot, since);
  return cluster.managed && isIntact && !isOverdue && !hasFailed(snapshot)
    ? awaitBackup(snapshot, 'deletion', since)
    : undefined;
}

/** Waits briefly for a backup before a repair disrupts etcd. `since` is when the machine's problem began. */
export const awaitLastSnapshot = (snapshot: ClusterSnapshot, since: Date): Contribution | undefined =>
  hasTimedOut(snapshot, since) || hasFailed(snapshot) ? undefined : awaitBackup(snapshot, 'request', since);

const hasFailed = ({ cluster }: ClusterSnapshot): boolean => (cluster.backup?.failures ?? 0) > 0;

function hasTimedOut({ cluster, now }: ClusterSnapshot, since: Date): boolean {
  const askedAt = cluster.backup?.askedAt;
  return askedAt !== undefined && askedAt >= since && now.getTime() - askedAt.getTime() >= ATTEMPT_MS;
}

/** Requests a backup and waits until one exists that was taken after `since`. */
export function awaitBackup(
  { cluster, now }: ClusterSnapshot,
  occasion: BackupOccasion,
  since: Date,
): Contribution | undefined {
  const { backup, name, spec } = cluster;
  const isThere = backup?.newest !== undefined && backup.newest.takenAt >= since;
  if (backup === undefined || spec.features.backupIntervalSeconds === 0 || isThere) {
    return undefined;
  }
  const { askedAt, failures } = backup;
  const wasAsked =
    askedAt !== undefined && askedAt >= since && now.getTime() - askedAt.getTime() < ASK_AGAIN_MS;
  const because = `backing up etcd before the ${occasion === 'request' ? 'repair' : occasion}`;
  const tried = failures > 0 ? `; ${counted(failures, 'attempt has', 'attempts have')} failed` : '';
  return {
    steps: wasAsked ? [] : [step('AskForBackup', name, because, { occasion })],
    waiting: [{ on: name, message: `${because}${tried}` }],
  };
}
