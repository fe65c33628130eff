/** Reports the work that a restore does before it bootstraps etcd. */
import { STEP, type Work } from '../../operations/operation-step';
import { counted } from '../../shared/counted';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { unwipedMachines } from '../observe/etcd/observe-restore';
import { undoBackupState, whyUnprotected } from './await-undo-backup';

const SAFETY_BACKUP = {
  Due: { state: 'due', message: '' },
  Running: { state: 'due', message: '' },
  Taken: { state: 'done', message: '' },
  Failed: { state: 'skipped', message: 'the backup failed or took too long' },
  Skipped: { state: 'skipped', message: 'etcd is unavailable' },
} as const;

export function restoreProgress(snapshot: ClusterSnapshot): Work[] {
  const { restore } = snapshot.cluster;
  if (restore === undefined) {
    return [];
  }
  if (restore.begunAt === undefined) {
    // A backup that fails the restore stays open, so that the failure is shown on its step.
    const state =
      whyUnprotected(snapshot, restore) === undefined ? undoBackupState(snapshot, restore) : 'Running';
    return [
      {
        name: STEP.checkBackup,
        state: restore.checkedAt === undefined ? 'due' : 'done',
        message: restore.readFailure?.message ?? '',
      },
      { name: STEP.safetyBackup, ...SAFETY_BACKUP[state] },
      { name: STEP.wipeControlPlane, state: 'due', message: '' },
    ];
  }
  const left = unwipedMachines(snapshot).length;
  const message = `${counted(left, 'machine')} left`;
  return [{ name: STEP.wipeControlPlane, state: left === 0 ? 'done' : 'due', message, machines: { left } }];
}
