/** Backs up a healthy etcd right before a requested restore wipes it, so that the restore can be undone. */
import { hasOutage } from '../../machines/machine-outages';
import { latestOf } from '../../shared/latest-of';
import { MINUTE_MS } from '../../shared/units';
import type { Decision } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import { REBUILD_ACTOR } from '../observe/etcd/observe-restore';
import { hasTimedOut } from '../observe/health/has-timed-out';
import type { BackupView, RestoreView } from '../model/stored/backups';

/** The backup counts as failed if no attempt has run for this time, or after this many failures in a row. */
const LIMIT_MS = 10 * MINUTE_MS;
const MAX_FAILURES = 2;
/** If the wipe has not begun this long after the backup was finished, another one is taken. */
export const UNDO_FRESH_MS = 2 * MINUTE_MS;
/** After this time without an attempt, a request says nothing about whether a backup is possible now. */
const REQUEST_MS = 15 * MINUTE_MS;

type UndoBackupState = 'Due' | 'Running' | 'Taken' | 'Failed' | 'Skipped';

export function undoBackupState(snapshot: ClusterSnapshot, restore: RestoreView): UndoBackupState {
  const state = stateOf(snapshot, restore);
  return restore.by === REBUILD_ACTOR || (state !== 'Taken' && !mayEtcdBeHealthy(snapshot))
    ? 'Skipped'
    : state;
}

function stateOf(snapshot: ClusterSnapshot, { checkedAt, allowUnprotected }: RestoreView): UndoBackupState {
  const { cluster, now } = snapshot;
  const backup: BackupView = cluster.backup ?? { failures: 0 };
  const { newest, verifiedAt, askedAt, runningSince } = backup;
  if (checkedAt === undefined || askedAt === undefined || askedAt < checkedAt) {
    return 'Due';
  }
  if (newest !== undefined && newest.takenAt >= askedAt) {
    return now.getTime() - latestOf(newest.takenAt, verifiedAt).getTime() < UNDO_FRESH_MS ? 'Taken' : 'Due';
  }
  // A restore with the waiver is urgent, so a slow backup does not extend its wait.
  if (allowUnprotected) {
    return stateOfAttempts(snapshot, askedAt, askedAt);
  }
  // The request queues behind an earlier backup, and behind a defragmentation.
  const idleSince = latestOf(askedAt, verifiedAt, backup.failedAt, cluster.etcdUpkeep?.updatedAt);
  return runningSince === undefined ? stateOfAttempts(snapshot, askedAt, idleSince) : 'Running';
}

function stateOfAttempts(snapshot: ClusterSnapshot, askedAt: Date, idleSince: Date): UndoBackupState {
  if (snapshot.now.getTime() - idleSince.getTime() >= REQUEST_MS) {
    return 'Due';
  }
  const { lastFailure, failures = 0 } = snapshot.cluster.backup ?? {};
  const keepsFailing = lastFailure !== undefined && lastFailure.at >= askedAt && failures >= MAX_FAILURES;
  return keepsFailing || hasTimedOut(snapshot, idleSince, LIMIT_MS) ? 'Failed' : 'Running';
}

/** The backup has limits of its own, so those of its restore rest meanwhile. */
export const isUndoBackupUnderWay = (snapshot: ClusterSnapshot, restore: RestoreView): boolean =>
  ['Running', 'Taken'].includes(undoBackupState(snapshot, restore));

/** Whether a healthy etcd may be wiped only once it is backed up. */
export const needsUndoBackup = (
  { cluster }: ClusterSnapshot,
  { allowUnprotected }: { readonly allowUnprotected?: boolean | undefined },
): boolean => allowUnprotected !== true && cluster.spec.features.backupIntervalSeconds > 0;

/** Says why the restore must fail instead of wiping etcd. Undefined if it need not. */
export function whyUnprotected(snapshot: ClusterSnapshot, restore: RestoreView): string | undefined {
  if (!needsUndoBackup(snapshot, restore) || undoBackupState(snapshot, restore) !== 'Failed') {
    return undefined;
  }
  const { lastFailure } = snapshot.cluster.backup ?? {};
  const isCurrent = lastFailure !== undefined && lastFailure.at >= restore.at;
  const why = isCurrent ? lastFailure.message : 'the backup did not start in time';
  return `etcd could not be backed up first: ${why}. To restore without that backup, set allowUnprotected (--allow-unprotected)`;
}

/** Undefined if the backup exists or is not needed. The request is a step, so it waits for a disruption in progress. */
export function awaitUndoBackup(snapshot: ClusterSnapshot, restore: RestoreView): Decision | undefined {
  const { name } = snapshot.cluster;
  const state = undoBackupState(snapshot, restore);
  if (
    state === 'Taken' ||
    state === 'Skipped' ||
    (state === 'Failed' && !needsUndoBackup(snapshot, restore))
  ) {
    return undefined;
  }
  const ask = step('AskForBackup', name, 'backing up etcd before the restore', { occasion: 'restore' });
  return {
    steps: state === 'Due' ? [ask] : [],
    waiting: [{ on: name, cause: 'Backup', before: 'the restore' }],
  };
}

export const mayEtcdBeHealthy = ({ cluster, machines }: ClusterSnapshot): boolean =>
  cluster.bootstrappedAt !== undefined &&
  machines.some((m) => m.role === 'control-plane' && !m.gone && !hasOutage(m, 'etcd'));
