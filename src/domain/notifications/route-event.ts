/** Decides which webhooks are notified of an event, and what each may see. */
import { hideIpAddresses } from '../shared/hide-ip-addresses';
import {
  CLUSTER_INCIDENTS,
  OPT_IN_NOTIFICATION_TYPES,
  TYPES_WITH_INCIDENT,
  type Notification,
  type NotificationType,
} from './notification';
import { INCIDENT_CLOSED, NOTIFICATION_TABLE, type NotificationRow } from './notification-table';
import { openIncidents } from './open-incidents';

export interface PublishedEvent {
  readonly tenantId: string;
  readonly tenant: string;
  readonly tenantKind: string;
  readonly cluster: string | null;
  /** Only when a cluster is created, first Ready, or deleted. */
  readonly clusterId: string | null;
  readonly reason: string;
  readonly message: string;
  readonly topic: string | null;
  readonly at: Date;
  readonly outboxSeq: string;
  /** It is an event of a cluster whose deletion has been requested or has finished. */
  readonly isDeleting: boolean;
  /** For a cluster's deletion, the reasons of its events, in the order of their last occurrence. Otherwise empty. */
  readonly earlierReasons: readonly string[];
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
  readonly outboxSeq: string;
  /** The incident that it opens or ends, among those of its cluster or of the platform. */
  readonly incident: string | null;
  readonly endsIncident: boolean;
}

const MAX_DETAIL = 500;

export function routeEvent(event: PublishedEvent, subscribers: readonly Subscriber[]): RoutedNotification[] {
  const closings = openIncidents(event.earlierReasons).map((topic): PublishedEvent => ({
    ...event,
    reason: INCIDENT_CLOSED,
    topic,
    clusterId: null,
  }));
  return [...closings, event].flatMap((one) => routeByTable(one, subscribers));
}

function routeByTable(event: PublishedEvent, subscribers: readonly Subscriber[]): RoutedNotification[] {
  const row = rowOf(event);
  if (row === undefined || (event.isDeleting && row.despiteDeletion !== true && row.ends === undefined)) {
    return [];
  }
  return subscribers
    .filter(({ tenantId, inPlatform }) =>
      inPlatform ? row.only !== 'tenant' : tenantId === event.tenantId && row.only !== 'platform',
    )
    .filter(({ events, createdAt }) => createdAt <= event.at && isSubscribed(events, row.type))
    .map(({ id, tenantId }) => ({
      webhookId: id,
      tenantId,
      notification: notificationOf(event, row, tenantId === event.tenantId),
      outboxSeq: event.outboxSeq,
      incident: incidentOf(event, row),
      endsIncident: row.ends !== undefined,
    }));
}

function rowOf(event: PublishedEvent): NotificationRow | undefined {
  return NOTIFICATION_TABLE.find(
    (row) =>
      row.reason === event.reason &&
      row.subject === subjectOf(event) &&
      (row.topic === undefined || row.topic === event.topic),
  );
}

/** Each provider has its own incidents, and is the topic of their events. */
function incidentOf({ topic }: PublishedEvent, { subject, opens, ends }: NotificationRow): string | null {
  const incident = opens ?? ends ?? null;
  if (incident === null || subject === 'cluster') {
    return incident;
  }
  return topic === null ? null : `${incident}:${topic}`;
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
  const detail =
    isOwner && row.reason !== INCIDENT_CLOSED
      ? Array.from(hideIpAddresses(message)).slice(0, MAX_DETAIL).join('')
      : null;
  const incident = TYPES_WITH_INCIDENT.includes(row.type)
    ? CLUSTER_INCIDENTS.find((one) => one === (row.opens ?? row.ends))
    : undefined;
  const data = {
    tenant,
    cluster,
    ...(clusterId !== null && { clusterId }),
    ...(incident && { incident }),
    summary,
    detail,
  };
  return { type: row.type, timestamp: at.toISOString(), data };
}
