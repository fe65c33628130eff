/** Backs up a healthy etcd right before a requested restore wipes it, so that the restore can be undone. */
import { hasOutage } from '../../machines/machine-outages';
import { MINUTE_MS } from '../../shared/units';
import type { Decision } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import { REBUILD_ACTOR } from '../observe/etcd/observe-restore';
import { hasTimedOut } from '../observe/health/has-timed-out';
import type { BackupView, RestoreView } from '../model/stored/backups';

/** A restore is often urgent, so it goes ahead without the backup after this time or this many failures in a row. */
const LIMIT_MS = 10 * MINUTE_MS;
const MAX_FAILURES = 2;
/** If the wipe has not begun this long after the backup was finished, another one is taken. */
export const UNDO_FRESH_MS = 2 * MINUTE_MS;
/** An older request says nothing about whether a backup is possible now. */
const REQUEST_MS = 15 * MINUTE_MS;

type UndoBackupState = 'Due' | 'Running' | 'Taken' | 'Failed' | 'Skipped';

export function undoBackupState(snapshot: ClusterSnapshot, { by, checkedAt }: RestoreView): UndoBackupState {
  const state = checkedAt === undefined ? 'Due' : stateSince(snapshot, checkedAt);
  return by === REBUILD_ACTOR || (state !== 'Taken' && !mayEtcdBeHealthy(snapshot)) ? 'Skipped' : state;
}

function stateSince(snapshot: ClusterSnapshot, checkedAt: Date): UndoBackupState {
  const { cluster, now } = snapshot;
  const backup: BackupView = cluster.backup ?? { failures: 0 };
  const { newest, verifiedAt, askedAt, lastFailure, failures } = backup;
  if (askedAt === undefined || askedAt < checkedAt || now.getTime() - askedAt.getTime() >= REQUEST_MS) {
    return 'Due';
  }
  if (newest !== undefined && newest.takenAt >= askedAt) {
    const finishedMs = Math.max(newest.takenAt.getTime(), verifiedAt?.getTime() ?? 0);
    return now.getTime() - finishedMs < UNDO_FRESH_MS ? 'Taken' : 'Due';
  }
  const keepsFailing = lastFailure !== undefined && lastFailure.at >= askedAt && failures >= MAX_FAILURES;
  return keepsFailing || hasTimedOut(snapshot, askedAt, LIMIT_MS) ? 'Failed' : 'Running';
}

/** Undefined if the backup exists or cannot be taken. The request is a step, so it waits for a disruption in progress. */
export function awaitUndoBackup(snapshot: ClusterSnapshot, restore: RestoreView): Decision | undefined {
  const { name } = snapshot.cluster;
  const state = undoBackupState(snapshot, restore);
  if (state !== 'Due' && state !== 'Running') {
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
