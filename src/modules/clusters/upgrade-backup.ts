import type { ClusterSpec } from '../../domain/clusters/cluster-spec';
import type { Config } from '../../platform/config/config';
import type { ClusterOverview } from './cluster-rows';

/**
 * Whether an upgrade to `after` needs no consent to go unprotected: the cluster has a backup, or its first is on its
 * way. The planner waits for a fresh one.
 */
export function expectsBackup(
  { backup, conditions }: Pick<ClusterOverview, 'backup' | 'conditions'>,
  after: Pick<ClusterSpec, 'features'>,
  { BACKUP_DIR, BACKUP_BUCKET }: Pick<Config['values'], 'BACKUP_DIR' | 'BACKUP_BUCKET'>,
): boolean {
  const isScheduled = (BACKUP_DIR ?? BACKUP_BUCKET) !== undefined && after.features.backupIntervalSeconds > 0;
  const isFailing =
    backup?.lastFailure !== undefined || conditions.some(({ reason }) => reason === 'BackupMissed');
  return backup?.newest !== undefined || (isScheduled && !isFailing);
}
