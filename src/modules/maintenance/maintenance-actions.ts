/** Why planned maintenance cannot be started or postponed. */
import { formatTime } from '../../domain/shared/format-time';
import { refuseWhileDeleting, type Refusal } from '../clusters/evaluate-cluster-actions';
import type { ClusterMaintenance } from './queries/get-maintenance.query';

export function refuseStart({ cluster, planned, waiting }: ClusterMaintenance): Refusal | undefined {
  if (waiting.length > 0 || planned.some(({ onHold }) => !onHold)) {
    return refuseWhileDeleting(cluster);
  }
  const reason =
    planned.length === 0
      ? `no maintenance of cluster ${cluster.name} is planned`
      : `the platform has put the upgrade of cluster ${cluster.name} on hold`;
  return { code: 'NOTHING_PLANNED', reason };
}

export function refusePostponement({ cluster, planned }: ClusterMaintenance): Refusal | undefined {
  const { postponedUntil } = cluster.maintenance;
  if (!planned.some(({ automatic }) => automatic)) {
    return { code: 'NOTHING_PLANNED', reason: `no automatic upgrade of cluster ${cluster.name} is planned` };
  }
  return postponedUntil === undefined
    ? refuseWhileDeleting(cluster)
    : {
        code: 'ALREADY_POSTPONED',
        reason: `the upgrade was already postponed, until ${formatTime(new Date(postponedUntil))}`,
      };
}
