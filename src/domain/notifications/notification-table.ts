/** Which events become notifications. Every other event notifies nobody. */
import { ACTION_EVENTS } from './action-events';
import type { NotificationType } from './notification';
import { SIZE_ADVISED } from '../monitoring/advise-size';
import { VERDICT_EVENTS, WORKER_EVENTS } from '../planner/status/verdict/record-verdict';
import { PROVIDER_EVENTS } from '../providers/provider-alerts';

/** A support session is no cluster event, so its outbox entry is given this reason. */
export const SUPPORT_SESSION_OPENED = 'SupportSessionOpened';

/** The creation and the deletion of a cluster are no events either. */
export const CLUSTER_CREATED = 'ClusterCreated';
export const CLUSTER_DELETED = 'ClusterDeleted';

/** The only event that notifies even if its cluster is deleted. */
export const CLUSTER_EXPORTED = 'ClusterExported';

export interface NotificationRow {
  readonly reason: string;
  /** What the event's message must start with. The first row that matches applies. */
  readonly prefix?: string;
  /** What the event must be about. */
  readonly subject: 'cluster' | 'tenant' | 'platform';
  readonly type: NotificationType;
  /** Follows the name of the cluster or tenant. Operators see only this, and not the event's message. */
  readonly summary: string;
  /** The tenant's own webhooks do not get it. */
  readonly onlyOperators?: true;
}

const HALTED = { subject: 'cluster', type: 'upgrade.halted', summary: 'has halted its upgrade' } as const;

/** How the events of each kind of rollout begin, which `describe_rollout` in the database decides. */
const ROLLOUTS = [
  { prefix: 'drain ', name: "A provider's drain" },
  { prefix: 'recovery ', name: 'The recovery of a lost site' },
  { prefix: 'config rollout ', name: 'A config rollout' },
  { prefix: '', name: 'A fleet upgrade' },
];

const ofRollouts = (reason: string, type: NotificationType, outcome: string): NotificationRow[] =>
  ROLLOUTS.map(({ prefix, name }) => ({
    reason,
    prefix,
    subject: 'platform',
    type,
    summary: `${name} ${outcome}`,
  }));

/** Starts the message of an `UpgradePlanned` event that announces a move. */
export const PLANNED_MAINTENANCE = 'planned maintenance';

// prettier-ignore
export const NOTIFICATION_TABLE: readonly NotificationRow[] = [
  { reason: VERDICT_EVENTS.unavailable, subject: 'cluster', type: 'cluster.down', summary: 'is down' },
  { reason: VERDICT_EVENTS['at-risk'], subject: 'cluster', type: 'cluster.at_risk', summary: 'is at risk' },
  { reason: VERDICT_EVENTS.unknown, subject: 'cluster', type: 'cluster.at_risk', summary: 'does not respond to probes' },
  { reason: VERDICT_EVENTS.available, subject: 'cluster', type: 'cluster.recovered', summary: 'is available again' },
  { reason: ACTION_EVENTS.tenant.required, subject: 'cluster', type: 'cluster.action_required', summary: 'needs action from its tenant' },
  { reason: ACTION_EVENTS.tenant.resolved, subject: 'cluster', type: 'cluster.action_resolved', summary: 'no longer needs action from its tenant' },
  { reason: ACTION_EVENTS.platform.required, subject: 'cluster', type: 'cluster.action_required', summary: 'needs action from an operator', onlyOperators: true },
  { reason: ACTION_EVENTS.platform.resolved, subject: 'cluster', type: 'cluster.action_resolved', summary: 'no longer needs action from an operator', onlyOperators: true },
  { reason: 'OperatorRestore', subject: 'cluster', type: 'cluster.restore_requested', summary: 'is to be restored from a backup by a platform operator' },
  { reason: 'Restored', subject: 'cluster', type: 'cluster.restored', summary: 'was restored from a backup' },
  { reason: CLUSTER_EXPORTED, subject: 'cluster', type: 'cluster.exported', summary: 'was exported with the key of its Secrets' },
  { reason: SIZE_ADVISED, subject: 'cluster', type: 'cluster.undersized', summary: 'is outgrowing its control plane' },
  { reason: 'RemediationReplaced', subject: 'cluster', type: 'machine.replaced', summary: 'had a machine replaced' },
  { reason: WORKER_EVENTS.lost, subject: 'cluster', type: 'workers.lost', summary: 'has lost workers' },
  { reason: WORKER_EVENTS.recovered, subject: 'cluster', type: 'workers.recovered', summary: 'has its workers again' },
  { reason: 'BackupMissed', subject: 'cluster', type: 'backup.overdue', summary: 'is overdue for a backup' },
  { reason: 'UpgradePlanned', prefix: PLANNED_MAINTENANCE, subject: 'cluster', type: 'upgrade.planned', summary: 'has maintenance planned' },
  { reason: 'UpgradePlanned', subject: 'cluster', type: 'upgrade.planned', summary: 'has an upgrade planned' },
  { reason: 'TalosUpToDate', subject: 'cluster', type: 'upgrade.finished', summary: 'finished its Talos upgrade' },
  { reason: 'KubernetesUpToDate', subject: 'cluster', type: 'upgrade.finished', summary: 'finished its Kubernetes upgrade' },
  { reason: 'RolledBack', ...HALTED },
  { reason: 'ResizeHalted', ...HALTED, summary: 'has a resize that halted' },
  { reason: 'UpgradeTimedOut', ...HALTED },
  { reason: 'ComponentTimedOut', ...HALTED },
  { reason: 'ComponentRefused', ...HALTED },
  { reason: 'DrainBlocked', subject: 'cluster', type: 'drain.blocked', summary: 'has maintenance that a PodDisruptionBudget blocks' },
  { reason: 'DrainGivenUp', subject: 'cluster', type: 'drain.timed_out', summary: 'takes a machine down with pods that were not evicted' },
  { reason: 'WorkerStranded', subject: 'cluster', type: 'workers.stranded', summary: 'has a leaving worker that is down, and whose data disk stays' },
  { reason: 'VersionSupportEnding', subject: 'cluster', type: 'version.support_ending', summary: 'runs a version whose support is ending' },
  { reason: 'MaintenanceWindowOverridden', subject: 'cluster', type: 'maintenance_window.overridden', summary: 'had its maintenance window overridden' },
  { reason: CLUSTER_CREATED, subject: 'cluster', type: 'cluster.created', summary: 'was created' },
  { reason: CLUSTER_DELETED, subject: 'cluster', type: 'cluster.deleted', summary: 'was deleted' },
  { reason: SUPPORT_SESSION_OPENED, subject: 'tenant', type: 'support_session.opened', summary: 'has a new support session' },
  ...ofRollouts('FleetUpgradeSucceeded', 'fleet_upgrade.finished', 'finished'),
  ...ofRollouts('FleetUpgradeHalted', 'fleet_upgrade.halted', 'halted'),
  ...ofRollouts('FleetUpgradeStalled', 'fleet_upgrade.stalled', 'makes no progress'),
  { reason: PROVIDER_EVENTS.offline, subject: 'platform', type: 'provider.offline', summary: 'A provider is offline' },
  { reason: PROVIDER_EVENTS.lacksCapacity, subject: 'platform', type: 'provider.lacks_capacity', summary: 'A provider lacks capacity' },
  { reason: PROVIDER_EVENTS.online, subject: 'platform', type: 'provider.recovered', summary: 'A provider is online again' },
  { reason: PROVIDER_EVENTS.hasCapacity, subject: 'platform', type: 'provider.recovered', summary: 'A provider has enough capacity again' },
];
