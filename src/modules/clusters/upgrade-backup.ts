import { areBackupsFailing } from '../../domain/planner/teardown/needs-deletion-waiver';
import type { ClusterSpec } from '../../domain/clusters/cluster-spec';
import type { ClusterOverview } from './cluster-rows';

/**
 * Whether an upgrade to `after` needs no consent to go unprotected: the cluster has a backup, or its first is on its
 * way. The planner waits for a fresh one.
 */
export function expectsBackup(
  { backup, conditions }: Pick<ClusterOverview, 'backup' | 'conditions'>,
  after: Pick<ClusterSpec, 'features'>,
  hasStore: boolean,
): boolean {
  const isScheduled = hasStore && after.features.backupIntervalSeconds > 0;
  return backup?.newest !== undefined || (isScheduled && !areBackupsFailing({ backup, conditions }));
}
