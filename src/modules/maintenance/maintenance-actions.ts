/** Why planned maintenance cannot be started or postponed. */
import { formatTime } from '../../domain/shared/format-time';
import type { ClusterMaintenance } from './get-maintenance.query';
import { refuseWhileDeleting } from '../../domain/clusters/refuse-maintenance';
import type { Refusal } from '../../domain/shared/refusal';
import { nextRenewalOf } from '../../domain/maintenance/planned-renewal';

export function refuseStart({ cluster, planned, waiting }: ClusterMaintenance): Refusal | undefined {
  const hasRenewal = nextRenewalOf(cluster.conditions)?.planned === true;
  if (hasRenewal || waiting.length > 0 || planned.some(({ onHold }) => !onHold)) {
    return refuseWhileDeleting(cluster);
  }
  const reason =
    planned.length === 0
      ? `no maintenance of cluster ${cluster.name} is planned`
      : `the platform has put the upgrade of cluster ${cluster.name} on hold`;
  return { code: 'NOTHING_PLANNED', reason };
}

/** A postponement that ended this long ago was of an upgrade that never ran, such as that of a withdrawn release. */
const FORGOTTEN_MS = 30 * 86_400_000;

export function refusePostponement({ cluster, planned, context }: ClusterMaintenance): Refusal | undefined {
  const { postponedUntil } = cluster.maintenance;
  if (!planned.some(({ rollout }) => rollout.kind === 'patch')) {
    const renewal =
      nextRenewalOf(cluster.conditions)?.planned === true ? ', and its renewal cannot be postponed' : '';
    return {
      code: 'NOTHING_PLANNED',
      reason: `no automatic upgrade of cluster ${cluster.name} is planned${renewal}`,
    };
  }
  return postponedUntil === undefined || context.now.getTime() - Date.parse(postponedUntil) >= FORGOTTEN_MS
    ? refuseWhileDeleting(cluster)
    : {
        code: 'ALREADY_POSTPONED',
        reason: `the upgrade was already postponed, until ${formatTime(new Date(postponedUntil))}`,
      };
}
