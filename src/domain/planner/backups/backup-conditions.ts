/** The conditions for a cluster's backups and restore drills. */
import { evaluateBackupAge, type BackupFreshness } from '../../backup/evaluate-backup-age';
import { WARN_AFTER_DRILLS } from '../../backup/schedule-inspection';
import type { ConditionDraft } from '../../shared/condition';
import { formatTime } from '../../shared/format-time';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import type { ConditionReason } from '../../shared/condition-names';
import { backupAgeOf } from '../observe/observe-backups';

const REASONS: Readonly<
  Record<Exclude<BackupFreshness, 'Off'>, readonly [ConditionDraft['status'], ConditionReason]>
> = {
  Fresh: ['True', 'Fresh'],
  Due: ['True', 'Due'],
  Missed: ['False', 'BackupMissed'],
};

/** Backup conditions do not affect Ready, and are omitted when backups are off. */
export function backupConditions(snapshot: ClusterSnapshot): ConditionDraft[] {
  const standing = evaluateBackupAge(backupAgeOf(snapshot));
  if (standing === 'Off' || snapshot.cluster.bootstrappedAt === undefined) {
    return [];
  }
  const newest = snapshot.cluster.backup?.newest;
  const [status, reason] = REASONS[standing];
  const message =
    newest === undefined
      ? 'no etcd backup exists yet'
      : `the newest verified etcd backup is from ${formatTime(newest.takenAt)}`;
  return [
    { type: 'BackedUp', status: newest === undefined ? 'False' : status, reason, message },
    ...drillConditions(snapshot),
  ];
}

function drillConditions({ cluster: { backup } }: ClusterSnapshot): ConditionDraft[] {
  const { drill } = backup ?? {};
  if (drill === undefined) {
    return [];
  }
  const type = 'BackupsRestore';
  return drill.failures >= WARN_AFTER_DRILLS
    ? [
        {
          type,
          status: 'False',
          reason: 'DrillFailed',
          message: `the restore drill failed ${drill.failures} times in a row`,
        },
      ]
    : [{ type, status: 'True', reason: 'Drilled', message: 'a restore drill runs each week' }];
}
