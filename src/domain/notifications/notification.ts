export const TENANT_NOTIFICATION_TYPES = [
  'cluster.down',
  'cluster.at_risk',
  'cluster.recovered',
  'cluster.action_required',
  'cluster.action_resolved',
  'cluster.incident_closed',
  'cluster.restore_requested',
  'cluster.restore_failed',
  'cluster.restored',
  'cluster.exported',
  'cluster.keys_exposed',
  'cluster.signing_key_switched',
  'cluster.undersized',
  'cluster.expiring',
  'cluster.expiry_blocked',
  'machine.replaced',
  'workers.lost',
  'workers.recovered',
  'workers.disk_full',
  'workers.disk_recovered',
  'backup.overdue',
  'backup.recovered',
  'backup.unscheduled',
  'backup.unreadable',
  'backup.readable',
  'backup.not_deleted',
  'upgrade.planned',
  'upgrade.skipped',
  'upgrade.held',
  'upgrade.finished',
  'upgrade.halted',
  'drain.blocked',
  'drain.timed_out',
  'workers.stranded',
  'version.support_ending',
  'maintenance_window.overridden',
  'support_session.opened',
  'token.expiring',
  'member.bound',
  'cluster.ready',
] as const;

/** Only a webhook that lists these receives them, so that one for alerts gets no routine events. */
export const OPT_IN_NOTIFICATION_TYPES = ['cluster.created', 'cluster.ready', 'cluster.deleted'] as const;

/** Only the platform's own webhooks receive these. */
export const PLATFORM_NOTIFICATION_TYPES = [
  'fleet_upgrade.finished',
  'fleet_upgrade.halted',
  'fleet_upgrade.stalled',
  'provider.offline',
  'provider.lacks_capacity',
  'provider.recovered',
  'cluster.created',
  'cluster.deleted',
] as const;

/** The types that a webhook can subscribe to. */
export const NOTIFICATION_TYPES = [...TENANT_NOTIFICATION_TYPES, ...PLATFORM_NOTIFICATION_TYPES] as const;
export type NotificationType = (typeof NOTIFICATION_TYPES)[number];

export const TEST_TYPE = 'webhook.test';

/** The problems of a cluster that have an end. `notification-table.ts` says which events open and end each. */
export const CLUSTER_INCIDENTS = [
  'availability',
  'workers',
  'worker-disks',
  'backups',
  'tenant-action',
  'operator-action',
] as const;
export type ClusterIncident = (typeof CLUSTER_INCIDENTS)[number];
export type Incident = ClusterIncident | 'provider-heartbeat' | 'provider-capacity';

/** Each of these types serves several incidents of a cluster, so its payload names the incident. */
export const TYPES_WITH_INCIDENT: readonly NotificationType[] = [
  'cluster.action_required',
  'cluster.action_resolved',
  'cluster.incident_closed',
];

/** The payload of a webhook in the standard format. */
export interface Notification {
  readonly type: NotificationType | typeof TEST_TYPE;
  /** When it happened, in ISO 8601. */
  readonly timestamp: string;
  readonly data: {
    readonly tenant: string;
    readonly cluster: string | null;
    /** Only when a cluster is created, first Ready, or deleted. */
    readonly clusterId?: string;
    readonly incident?: ClusterIncident;
    readonly summary: string;
    readonly detail: string | null;
  };
}

export const testNotification = (tenant: string, webhook: string, at: Date): Notification => ({
  type: TEST_TYPE,
  timestamp: at.toISOString(),
  data: { tenant, cluster: null, summary: `Test notification for webhook ${webhook}`, detail: null },
});
