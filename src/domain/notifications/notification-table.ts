/** Which events become notifications, and which of those open and end an incident. Every other event notifies nobody. */
import { ACTION_EVENTS } from '../planner/status/action-events';
import { BACKUP_EVENTS, DISK_EVENTS, SCHEDULE_EVENTS } from './condition-incidents';
import {
  CLUSTER_INCIDENTS,
  type ClusterIncident,
  type Incident,
  type NotificationType,
} from './notification';
import { KEYS_EXPOSED } from '../rotation/exposed-keys';
import { SIGNING_KEY_SWITCHED } from '../rotation/signing-key';
import { ROLE_BOUND } from './role-bound';
import { TOKEN_EXPIRING } from './token-warning';
import type { RolloutKind } from '../fleet-upgrades/rollout';
import { RENEWAL_ANNOUNCED } from '../maintenance/planned-renewal';
import { SIZE_ADVISED } from '../monitoring/advise-size';
import { VERDICT_EVENTS, WORKER_EVENTS } from '../planner/status/verdict/record-verdict';
import { PROVIDER_EVENTS } from '../providers/provider-alerts';
import { EXPIRY_EVENTS } from '../clusters/plan-expiry';

/** A support session is no cluster event, so its outbox entry is given this reason. */
export const SUPPORT_SESSION_OPENED = 'SupportSessionOpened';

/** The creation and the deletion of a cluster are no events either. */
export const CLUSTER_CREATED = 'ClusterCreated';
export const CLUSTER_DELETED = 'ClusterDeleted';

/** A new cluster has become Ready for the first time. */
export const CLUSTER_READY = 'FirstReady';

export const CLUSTER_EXPORTED = 'ClusterExported';

/** Stands for the end of an incident that was open when its cluster was deleted. The topic is the incident. */
export const INCIDENT_CLOSED = 'IncidentClosed';

export interface NotificationRow {
  readonly reason: string;
  /** The topic that the event must have. The first row that matches applies. */
  readonly topic?: RolloutKind | ClusterIncident;
  /** What the event must be about. */
  readonly subject: 'cluster' | 'tenant' | 'platform';
  readonly type: NotificationType;
  /** Follows the name of the cluster or tenant. Operators see only this, and not the event's message. */
  readonly summary: string;
  /** Without it, the webhooks of both the tenant and the platform get the notification. */
  readonly only?: 'tenant' | 'platform';
  readonly opens?: Incident;
  readonly ends?: Incident;
  /** It is also sent once the cluster's deletion was requested, as the end of an incident always is. */
  readonly despiteDeletion?: true;
}

const HALTED = { subject: 'cluster', type: 'upgrade.halted', summary: 'has halted its upgrade' } as const;

const ROLLOUTS = [
  { topic: 'drain', name: "A provider's drain" },
  { topic: 'lost-site', name: 'The recovery of a lost site' },
  { topic: 'config', name: 'A config rollout' },
  { topic: 'conversion', name: 'A conversion to hidden nodes' },
  { name: 'A fleet upgrade' },
] as const;

const ofRollouts = (reason: string, type: NotificationType, outcome: string): NotificationRow[] =>
  ROLLOUTS.map(({ name, ...match }) => ({
    ...match,
    reason,
    subject: 'platform',
    type,
    summary: `${name} ${outcome}`,
  }));

const CLOSED_BY_DELETION: Readonly<Record<ClusterIncident, Pick<NotificationRow, 'summary' | 'only'>>> = {
  availability: { summary: 'was deleted, which ends the alert about its availability' },
  workers: { summary: 'was deleted, which ends the alert about its lost workers' },
  'worker-disks': { summary: "was deleted, which ends the alert about its workers' disks" },
  backups: { summary: 'was deleted, which ends the alert about its overdue backup' },
  'tenant-action': { summary: 'was deleted, and no longer needs action from its tenant' },
  'operator-action': {
    summary: 'was deleted, and no longer needs action from an operator',
    only: 'platform',
  },
};

const closedByDeletion = (incident: ClusterIncident): NotificationRow => ({
  reason: INCIDENT_CLOSED,
  topic: incident,
  subject: 'cluster',
  type: 'cluster.incident_closed',
  ends: incident,
  ...CLOSED_BY_DELETION[incident],
});

// prettier-ignore
export const NOTIFICATION_TABLE: readonly NotificationRow[] = [
  { reason: VERDICT_EVENTS.unavailable, subject: 'cluster', type: 'cluster.down', summary: 'is down', opens: 'availability' },
  { reason: VERDICT_EVENTS['at-risk'], subject: 'cluster', type: 'cluster.at_risk', summary: 'is at risk', opens: 'availability' },
  { reason: VERDICT_EVENTS.unknown, subject: 'cluster', type: 'cluster.at_risk', summary: 'does not respond to probes', opens: 'availability' },
  { reason: VERDICT_EVENTS.available, subject: 'cluster', type: 'cluster.recovered', summary: 'is available again', ends: 'availability' },
  { reason: ACTION_EVENTS.tenant.required, subject: 'cluster', type: 'cluster.action_required', summary: 'needs action from its tenant', opens: 'tenant-action', despiteDeletion: true },
  { reason: ACTION_EVENTS.tenant.resolved, subject: 'cluster', type: 'cluster.action_resolved', summary: 'no longer needs action from its tenant', ends: 'tenant-action' },
  { reason: ACTION_EVENTS.platform.required, subject: 'cluster', type: 'cluster.action_required', summary: 'needs action from an operator', only: 'platform', opens: 'operator-action', despiteDeletion: true },
  { reason: ACTION_EVENTS.platform.resolved, subject: 'cluster', type: 'cluster.action_resolved', summary: 'no longer needs action from an operator', only: 'platform', ends: 'operator-action' },
  ...CLUSTER_INCIDENTS.map(closedByDeletion),
  { reason: 'OperatorRestore', subject: 'cluster', type: 'cluster.restore_requested', summary: 'is to be restored from a backup by a platform operator' },
  { reason: 'RestoreFailed', subject: 'cluster', type: 'cluster.restore_failed', summary: 'was not restored, because the restore could not begin' },
  { reason: 'Restored', subject: 'cluster', type: 'cluster.restored', summary: 'was restored from a backup' },
  { reason: CLUSTER_EXPORTED, subject: 'cluster', type: 'cluster.exported', summary: 'was exported with the key of its Secrets', despiteDeletion: true },
  { reason: KEYS_EXPOSED, subject: 'cluster', type: 'cluster.keys_exposed', summary: 'has keys that its tenant should replace', only: 'tenant' },
  { reason: SIGNING_KEY_SWITCHED, subject: 'cluster', type: 'cluster.signing_key_switched', summary: 'has a new signing key, and its earlier service-account tokens end in an hour', only: 'tenant' },
  { reason: SIZE_ADVISED, subject: 'cluster', type: 'cluster.undersized', summary: 'is outgrowing its control plane' },
  { reason: 'RemediationReplaced', subject: 'cluster', type: 'machine.replaced', summary: 'had a machine replaced' },
  { reason: WORKER_EVENTS.lost, subject: 'cluster', type: 'workers.lost', summary: 'has lost workers', opens: 'workers' },
  { reason: WORKER_EVENTS.recovered, subject: 'cluster', type: 'workers.recovered', summary: 'has its workers again', ends: 'workers' },
  { reason: DISK_EVENTS.opened, subject: 'cluster', type: 'workers.disk_full', summary: 'has a worker whose disk is full', opens: 'worker-disks' },
  { reason: DISK_EVENTS.ended, subject: 'cluster', type: 'workers.disk_recovered', summary: 'no longer has a worker whose disk is full', ends: 'worker-disks' },
  { reason: BACKUP_EVENTS.opened, subject: 'cluster', type: 'backup.overdue', summary: 'is overdue for a backup', opens: 'backups' },
  { reason: BACKUP_EVENTS.ended, subject: 'cluster', type: 'backup.recovered', summary: 'is no longer overdue for a backup', ends: 'backups' },
  { reason: SCHEDULE_EVENTS.opened, subject: 'cluster', type: 'backup.unscheduled', summary: 'is not backed up', only: 'tenant' },
  { reason: 'BackupBroken', subject: 'cluster', type: 'backup.unreadable', summary: 'has a backup that cannot be restored' },
  { reason: 'RestoreDrillFailed', subject: 'cluster', type: 'backup.unreadable', summary: 'has a backup that failed its restore drill' },
  { reason: 'BackupNotDeleted', subject: 'cluster', type: 'backup.not_deleted', summary: 'has an expired backup that could not be deleted from its bucket', only: 'tenant', despiteDeletion: true },
  { reason: 'BackupWhole', subject: 'cluster', type: 'backup.readable', summary: 'has a backup that can be read again' },
  { reason: RENEWAL_ANNOUNCED, subject: 'cluster', type: 'upgrade.planned', summary: 'has maintenance planned' },
  { reason: 'UpgradePlanned', topic: 'drain', subject: 'cluster', type: 'upgrade.planned', summary: 'has maintenance planned' },
  { reason: 'UpgradePlanned', topic: 'conversion', subject: 'cluster', type: 'upgrade.planned', summary: 'has maintenance planned' },
  { reason: 'UpgradePlanned', subject: 'cluster', type: 'upgrade.planned', summary: 'has an upgrade planned' },
  { reason: 'UpgradeSkipped', topic: 'drain', subject: 'cluster', type: 'upgrade.skipped', summary: 'was skipped by planned maintenance' },
  { reason: 'UpgradeSkipped', topic: 'conversion', subject: 'cluster', type: 'upgrade.skipped', summary: 'was skipped by planned maintenance' },
  { reason: 'UpgradeSkipped', subject: 'cluster', type: 'upgrade.skipped', summary: 'was skipped by an upgrade' },
  { reason: 'TalosUpToDate', subject: 'cluster', type: 'upgrade.finished', summary: 'finished its Talos upgrade' },
  { reason: 'KubernetesUpToDate', subject: 'cluster', type: 'upgrade.finished', summary: 'finished its Kubernetes upgrade' },
  { reason: 'RolledBack', ...HALTED },
  { reason: 'ResizeHalted', ...HALTED, summary: 'has a resize that halted' },
  { reason: 'UpgradeTimedOut', ...HALTED },
  { reason: 'ComponentTimedOut', ...HALTED },
  { reason: 'ComponentRefused', ...HALTED },
  { reason: 'Withdrawn', ...HALTED, summary: 'has stopped its upgrade to a withdrawn release' },
  { reason: 'UpgradeHeld', subject: 'cluster', type: 'upgrade.held', summary: 'is held by a failure of an earlier cluster' },
  { reason: 'UpgradeTakenBack', subject: 'cluster', type: 'upgrade.skipped', summary: 'stays on its Talos release, because the platform gave up its upgrade' },
  { reason: 'DrainBlocked', subject: 'cluster', type: 'drain.blocked', summary: 'has maintenance that a PodDisruptionBudget blocks' },
  { reason: 'DrainGivenUp', subject: 'cluster', type: 'drain.timed_out', summary: 'takes a machine down with pods that were not evicted' },
  { reason: 'WorkerStranded', subject: 'cluster', type: 'workers.stranded', summary: 'has a leaving worker that is down, and whose data stays' },
  { reason: 'VersionSupportEnding', subject: 'cluster', type: 'version.support_ending', summary: 'runs a version whose support is ending' },
  { reason: 'MaintenanceWindowOverridden', subject: 'cluster', type: 'maintenance_window.overridden', summary: 'had its maintenance window overridden' },
  { reason: CLUSTER_CREATED, subject: 'cluster', type: 'cluster.created', summary: 'was created' },
  { reason: CLUSTER_READY, subject: 'cluster', type: 'cluster.ready', summary: 'is ready' },
  { reason: EXPIRY_EVENTS.notice, subject: 'cluster', type: 'cluster.expiring', summary: 'expires soon, and is then deleted' },
  { reason: EXPIRY_EVENTS.blocked, subject: 'cluster', type: 'cluster.expiry_blocked', summary: 'has reached the end of its lifetime, but cannot be deleted' },
  { reason: CLUSTER_DELETED, subject: 'cluster', type: 'cluster.deleted', summary: 'was deleted' },
  { reason: SUPPORT_SESSION_OPENED, subject: 'tenant', type: 'support_session.opened', summary: 'has a new support session' },
  { reason: TOKEN_EXPIRING, subject: 'tenant', type: 'token.expiring', summary: 'has an API token that expires soon', only: 'tenant' },
  { reason: TOKEN_EXPIRING, subject: 'platform', type: 'token.expiring', summary: 'An API token of the platform expires soon' },
  { reason: ROLE_BOUND, subject: 'tenant', type: 'member.bound', summary: 'has a role that a first login has bound to a person', only: 'tenant' },
  { reason: ROLE_BOUND, subject: 'platform', type: 'member.bound', summary: 'A first login has bound a platform role to a person' },
  ...ofRollouts('FleetUpgradeSucceeded', 'fleet_upgrade.finished', 'finished'),
  ...ofRollouts('FleetUpgradeHalted', 'fleet_upgrade.halted', 'halted'),
  ...ofRollouts('FleetUpgradeStalled', 'fleet_upgrade.stalled', 'makes no progress'),
  { reason: PROVIDER_EVENTS.offline, subject: 'platform', type: 'provider.offline', summary: 'A provider is offline', opens: 'provider-heartbeat' },
  { reason: PROVIDER_EVENTS.lacksCapacity, subject: 'platform', type: 'provider.lacks_capacity', summary: 'A provider lacks capacity', opens: 'provider-capacity' },
  { reason: PROVIDER_EVENTS.online, subject: 'platform', type: 'provider.recovered', summary: 'A provider is online again', ends: 'provider-heartbeat' },
  { reason: PROVIDER_EVENTS.hasCapacity, subject: 'platform', type: 'provider.recovered', summary: 'A provider has enough capacity again', ends: 'provider-capacity' },
];
