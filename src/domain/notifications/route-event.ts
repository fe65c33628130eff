/** Decides which webhooks are notified of an event, and what each may see. */
import { hideIpAddresses } from '../shared/hide-ip-addresses';
import { OPT_IN_NOTIFICATION_TYPES, type Notification, type NotificationType } from './notification';
import { NOTIFICATION_TABLE, type NotificationRow } from './notification-table';

export interface PublishedEvent {
  readonly tenantId: string;
  readonly tenant: string;
  readonly tenantKind: string;
  readonly cluster: string | null;
  /** Only for a cluster's creation and deletion. */
  readonly clusterId: string | null;
  readonly reason: string;
  readonly message: string;
  readonly at: Date;
}

/** An enabled webhook. */
export interface Subscriber {
  readonly id: string;
  readonly tenantId: string;
  readonly inPlatform: boolean;
  /** Empty means all types that need no opt-in. */
  readonly events: readonly NotificationType[];
  readonly createdAt: Date;
}

export interface RoutedNotification {
  readonly webhookId: string;
  readonly tenantId: string;
  readonly notification: Notification;
}

const MAX_DETAIL = 500;

export function routeEvent(event: PublishedEvent, subscribers: readonly Subscriber[]): RoutedNotification[] {
  const row = NOTIFICATION_TABLE.find(
    ({ reason, subject, prefix = '' }) =>
      reason === event.reason && subject === subjectOf(event) && event.message.startsWith(prefix),
  );
  if (row === undefined) {
    return [];
  }
  return subscribers
    .filter(({ tenantId, inPlatform }) => inPlatform || (tenantId === event.tenantId && !row.onlyOperators))
    .filter(({ events, createdAt }) => createdAt <= event.at && isSubscribed(events, row.type))
    .map(({ id, tenantId }) => ({
      webhookId: id,
      tenantId,
      notification: notificationOf(event, row, tenantId === event.tenantId),
    }));
}

/** Subscribers of cluster.down also get cluster.at_risk, because it covered those cases before that type existed. */
const isSubscribed = (events: readonly NotificationType[], type: NotificationType): boolean =>
  (events.length === 0 && !OPT_IN_NOTIFICATION_TYPES.some((one) => one === type)) ||
  events.includes(type) ||
  (type === 'cluster.at_risk' && events.includes('cluster.down'));

/** A cluster that no tenant owns, such as a standby, is no subject, so its events notify nobody. */
function subjectOf({ tenantKind, cluster }: PublishedEvent): NotificationRow['subject'] | undefined {
  if (tenantKind === 'tenant') {
    return cluster === null ? 'tenant' : 'cluster';
  }
  return tenantKind === 'platform' && cluster === null ? 'platform' : undefined;
}

/** Only the owner gets the message: operators read a tenant's events only in a support session. */
function notificationOf(event: PublishedEvent, row: NotificationRow, isOwner: boolean): Notification {
  const { tenant, cluster, clusterId, message, at } = event;
  const summary = {
    cluster: `Cluster ${tenant}/${cluster} ${row.summary}`,
    tenant: `Tenant ${tenant} ${row.summary}`,
    platform: row.summary,
  }[row.subject];
  // Cut by code points, because PostgreSQL rejects half a surrogate pair.
  const detail = isOwner ? Array.from(hideIpAddresses(message)).slice(0, MAX_DETAIL).join('') : null;
  const data = { tenant, cluster, ...(clusterId !== null && { clusterId }), summary, detail };
  return { type: row.type, timestamp: at.toISOString(), data };
}
