/** How old the newest backup of a cluster is, and what that allows. */
import { coversLoss, judgeBackupAge, type BackupAge, type BackupStanding } from '../backup/judge-backup-age';
import { TOLD_DRILLS } from '../backup/schedule-inspection';
import type { ConditionDraft } from '../shared/condition';
import { saidAt } from '../shared/said-at';
import type { BackupView, ClusterSnapshot, MachineView } from './cluster-snapshot';

function ageOf({ now, cluster }: ClusterSnapshot): BackupAge {
  const newestAt = cluster.backup?.newest?.takenAt;
  return {
    now,
    intervalMs: cluster.spec.features.backupIntervalSeconds * 1000,
    since: cluster.bootstrappedAt ?? now,
    ...(newestAt && { newestAt }),
  };
}

/** Whoever disrupts its only etcd member risks less than one turn of backups. */
export const isCovered = (snapshot: ClusterSnapshot): boolean => coversLoss(ageOf(snapshot));

/**
 * From which backup a lost control plane of one machine is rebuilt by itself. A machine that is gone has nothing that could
 * still be saved; one that is only stopped is given up for a backup that was fresh when it fell silent, and for no older one.
 */
export function rebuildSource(
  snapshot: ClusterSnapshot,
  { gone, history: { silentSince } }: MachineView,
): BackupView['newest'] {
  const isCurrent = silentSince !== undefined && coversLoss({ ...ageOf(snapshot), now: silentSince });
  return gone || isCurrent ? snapshot.cluster.backup?.newest : undefined;
}

const REASONS: Readonly<Record<Exclude<BackupStanding, 'Off'>, readonly [ConditionDraft['status'], string]>> =
  {
    Fresh: ['True', 'Fresh'],
    Due: ['True', 'Due'],
    Missed: ['False', 'BackupMissed'],
  };

/** None where nobody expects backups. Apart from Ready: a cluster serves without them. */
export function judgeBackups(snapshot: ClusterSnapshot): ConditionDraft[] {
  const standing = judgeBackupAge(ageOf(snapshot));
  if (standing === 'Off' || snapshot.cluster.bootstrappedAt === undefined) {
    return [];
  }
  const newest = snapshot.cluster.backup?.newest;
  const [status, reason] = REASONS[standing];
  const message =
    newest === undefined
      ? 'there is no backup of its etcd yet'
      : `the newest verified backup of its etcd is of ${saidAt(newest.takenAt)}`;
  return [
    { type: 'BackedUp', status: newest === undefined ? 'False' : status, reason, message },
    ...judgeDrills(snapshot),
  ];
}

/** None where no worker has an etcd to try it with. */
function judgeDrills({ cluster: { backup } }: ClusterSnapshot): ConditionDraft[] {
  const { drill } = backup ?? {};
  if (drill === undefined) {
    return [];
  }
  const type = 'BackupsRestore';
  return drill.failures >= TOLD_DRILLS
    ? [
        {
          type,
          status: 'False',
          reason: 'DrillFailed',
          message: `no etcd could be started from a backup, ${drill.failures} times in a row`,
        },
      ]
    : [{ type, status: 'True', reason: 'Drilled', message: 'an etcd is started from a backup each week' }];
}
