/** The conditions for a cluster's backups and restore drills. */
import { describeLengthening, lacksBackupChoice, wantedBackupSeconds } from '../../clusters/backup-interval';
import {
  describeNewestBackup,
  evaluateBackupAge,
  type BackupFreshness,
} from '../../backups/evaluate-backup-age';
import { WARN_AFTER_DRILLS } from '../../backups/schedule-inspection';
import type { ConditionDraft } from '../../shared/condition';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import type { ConditionReason } from '../../shared/condition-names';
import { backupAgeOf } from '../observe/etcd/observe-backups';

const REASONS: Readonly<
  Record<Exclude<BackupFreshness, 'Off'>, readonly [ConditionDraft['status'], ConditionReason]>
> = {
  Fresh: ['True', 'Fresh'],
  Due: ['True', 'Due'],
  Missed: ['False', 'BackupMissed'],
};

/** Backup conditions do not affect Ready, and are omitted if the template turns backups off. */
export function backupConditions(snapshot: ClusterSnapshot): ConditionDraft[] {
  const { name, spec } = snapshot.cluster;
  const isUnchosen = lacksBackupChoice(spec);
  if (snapshot.backupsOff && (isUnchosen || spec.features.backupIntervalSeconds > 0)) {
    const message = 'nothing is backed up, because this installation has no backup store';
    return [{ type: 'BackedUp', status: 'False', reason: 'NoBackupStore', message }];
  }
  if (isUnchosen) {
    const message =
      'nothing is backed up. Set features.backupConfiguration.interval, to 0s if you want no backups, ' +
      `or run: quorate cluster set backups ${name} --interval 1h`;
    return [{ type: 'BackedUp', status: 'False', reason: 'BackupsNotScheduled', message }];
  }
  return scheduleConditions(snapshot);
}

function scheduleConditions(snapshot: ClusterSnapshot): ConditionDraft[] {
  const { backup, bootstrappedAt, spec } = snapshot.cluster;
  const { newestAt, ...age } = backupAgeOf(snapshot);
  // The backup that etcd was just restored from may be old, but no backup has been missed since.
  const standing = evaluateBackupAge({ ...age, ...(newestAt && newestAt >= age.since && { newestAt }) });
  if (standing === 'Off' || bootstrappedAt === undefined) {
    return [];
  }
  const [status, reason] = REASONS[standing];
  const seconds = age.intervalMs / 1000;
  const wanted = wantedBackupSeconds(spec, backup);
  const message = [
    newestAt === undefined ? 'no etcd backup exists yet' : describeNewestBackup(newestAt),
    ...(backup?.lastFailure === undefined ? [] : [`the last attempt failed: ${backup.lastFailure.message}`]),
    ...(seconds > wanted ? [describeLengthening(seconds, wanted)] : []),
  ].join('; ');
  return [
    { type: 'BackedUp', status: newestAt === undefined ? 'False' : status, reason, message },
    ...drillConditions(snapshot),
  ];
}

function drillConditions({ cluster: { backup } }: ClusterSnapshot): ConditionDraft[] {
  const { drill } = backup ?? {};
  if (drill === undefined) {
    return [];
  }
  const type = 'BackupsRestore';
  if (drill.needsEtcd !== undefined) {
    const message = `the restore drill was skipped: it needs etcd ${drill.needsEtcd}, which this installation does not have`;
    return [{ type, status: 'Unknown', reason: 'DrillSkipped', message }];
  }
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
