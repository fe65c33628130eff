import { isOperatorPause } from '../../domain/access/pause-owner';
import type { ClusterSpec } from '../../domain/clusters/cluster-spec';
import { changesMachines } from '../../domain/maintenance/maintenance-record';
import type { Violation } from '../../domain/shared/errors';
import type { ClusterRow } from '../clusters/cluster-rows';
import { upgradeHoldOf } from '../clusters/upgrade-run';
import type { CompiledTemplate } from './ports/template-compiler';

/** Says that a sync is accepted, but that the cluster or its rollouts wait for a user. */
export function warnOfHolds(cluster: ClusterRow | undefined): Violation[] {
  const rollouts = cluster && upgradeHoldOf(cluster);
  const hold = cluster?.pause ?? (rollouts?.kind === 'paused' ? rollouts : undefined);
  if (cluster === undefined || hold === undefined) {
    return [];
  }
  const [what, command] =
    cluster.pause === null ? ['Upgrades and reboots are', 'rollout resume'] : ['All changes are', 'resume'];
  const reason = `${what} paused by ${hold.by}: ${hold.reason}`;
  return [
    {
      path: '',
      code: 'CLUSTER_PAUSED',
      reason,
      remedy: isOperatorPause(cluster.pause)
        ? 'They wait until the operator resumes the cluster.'
        : `They wait for: quorate cluster ${command} ${cluster.name}`,
    },
  ];
}

/** Says that a change also starts the platform's work that was waiting for the maintenance window. */
export function warnOfMaintenance(cluster: ClusterRow | undefined, { spec }: CompiledTemplate): Violation[] {
  const isWaiting = cluster?.conditions.some(({ reason }) => reason === 'OutsideWindow') === true;
  return isWaiting && changesMachines(cluster.spec, spec)
    ? [
        {
          path: '',
          code: 'MAINTENANCE_STARTS',
          reason: 'This change also starts the maintenance that is waiting for the window.',
          remedy: `See what is waiting: quorate cluster explain ${cluster.name}`,
        },
      ]
    : [];
}

/** Names the webhooks that can hold up an upgrade or another change that restarts machines. */
export function warnOfWebhooks(cluster: ClusterRow | undefined, spec: ClusterSpec): Violation[] {
  const condition = cluster?.conditions.find(({ reason }) => reason === 'WebhookCanBlock');
  return cluster !== undefined && condition !== undefined && changesMachines(cluster.spec, spec)
    ? [
        {
          path: '',
          code: 'WEBHOOK_CAN_BLOCK',
          reason: `A webhook can hold this change up: ${condition.message}.`,
          remedy: 'Change the webhook first.',
        },
      ]
    : [];
}
