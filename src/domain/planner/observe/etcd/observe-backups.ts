/** The age of a cluster's newest backup, and what it allows. */
import { effectiveBackupSeconds, wantedBackupSeconds } from '../../../clusters/backup-interval';
import { coversLoss, type BackupAge } from '../../../backups/evaluate-backup-age';
import type { ClusterSnapshot, ClusterView, MachineView } from '../../model/cluster-snapshot';
import type { BackupView } from '../../model/stored/backups';

export function backupAgeOf({ now, cluster }: ClusterSnapshot): BackupAge {
  const newestAt = cluster.backup?.newest?.takenAt;
  return {
    now,
    intervalMs:
      effectiveBackupSeconds(
        wantedBackupSeconds(cluster.spec, cluster.backup),
        cluster.backup?.minIntervalSeconds,
      ) * 1000,
    since: cluster.bootstrappedAt ?? now,
    ...(newestAt && { newestAt }),
  };
}

/**
 * True when disrupting the only etcd member risks less than one backup interval of data. The time that a backup takes
 * does not count, or one that outlasts its interval would never be fresh.
 */
export function hasFreshBackup(snapshot: ClusterSnapshot): boolean {
  const now = new Date(snapshot.now.getTime() - (snapshot.cluster.backup?.tookMs ?? 0));
  return coversLoss({ ...backupAgeOf(snapshot), now });
}

/**
 * Chooses the backup for an automatic rebuild of a one-machine control plane: the newest. If the machine is only
 * stopped, that backup must have been fresh when the machine became unreachable.
 */
export function rebuildSource(
  snapshot: ClusterSnapshot,
  { gone, history: { silentSince } }: MachineView,
): BackupView['newest'] {
  const isCurrent = silentSince !== undefined && coversLoss({ ...backupAgeOf(snapshot), now: silentSince });
  return gone || isCurrent ? snapshot.cluster.backup?.newest : undefined;
}

/** The backup of the cluster itself that is being restored, or else the one from which a rebuild would start. */
export function ownBackupOf({
  id,
  restore,
  backup,
}: Pick<ClusterView, 'id' | 'restore' | 'backup'>): string | undefined {
  if (restore === undefined) {
    return backup?.newest?.id;
  }
  return restore.clusterId === id ? restore.backupId : undefined;
}
