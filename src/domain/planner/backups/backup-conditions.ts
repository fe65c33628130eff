/** Computes the age of a cluster's newest backup, and the conditions and rules that depend on it. */
import {
  coversLoss,
  evaluateBackupAge,
  type BackupAge,
  type BackupFreshness,
} from '../../backup/evaluate-backup-age';
import { WARN_AFTER_DRILLS } from '../../backup/schedule-inspection';
import type { ConditionDraft } from '../../shared/condition';
import { saidAt } from '../../shared/said-at';
import type { BackupView, ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import type { ConditionReason } from '../../shared/condition-names';

function ageOf({ now, cluster }: ClusterSnapshot): BackupAge {
  const newestAt = cluster.backup?.newest?.takenAt;
  return {
    now,
    intervalMs: cluster.spec.features.backupIntervalSeconds * 1000,
    since: cluster.bootstrappedAt ?? now,
    ...(newestAt && { newestAt }),
  };
}

/** True when disrupting the only etcd member risks less than one backup interval of data. */
export const hasFreshBackup = (snapshot: ClusterSnapshot): boolean => coversLoss(ageOf(snapshot));

/**
 * Chooses the backup for an automatic rebuild of a one-machine control plane: the newest. If the machine is only
 * stopped, that backup must have been fresh when the machine became unreachable.
 */
export function rebuildSource(
  snapshot: ClusterSnapshot,
  { gone, history: { silentSince } }: MachineView,
): BackupView['newest'] {
  const isCurrent = silentSince !== undefined && coversLoss({ ...ageOf(snapshot), now: silentSince });
  return gone || isCurrent ? snapshot.cluster.backup?.newest : undefined;
}

const REASONS: Readonly<
  Record<Exclude<BackupFreshness, 'Off'>, readonly [ConditionDraft['status'], ConditionReason]>
> = {
  Fresh: ['True', 'Fresh'],
  Due: ['True', 'Due'],
  Missed: ['False', 'BackupMissed'],
};

/** Backup conditions do not affect Ready, and are omitted when backups are off. */
export function backupConditions(snapshot: ClusterSnapshot): ConditionDraft[] {
  const standing = evaluateBackupAge(ageOf(snapshot));
  if (standing === 'Off' || snapshot.cluster.bootstrappedAt === undefined) {
    return [];
  }
  const newest = snapshot.cluster.backup?.newest;
  const [status, reason] = REASONS[standing];
  const message =
    newest === undefined
      ? 'no etcd backup exists yet'
      : `the newest verified etcd backup is from ${saidAt(newest.takenAt)}`;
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
