import type { Notification } from '../../domain/notifications/notification';
import type { PublishedEvent, RoutedNotification, Subscriber } from '../../domain/notifications/route-event';
import type { WebhookRow } from './webhook.repository';

/** The outbox rows with sequence numbers above `from`, up to `to`. */
export interface OutboxRange {
  readonly from: bigint;
  readonly to: bigint;
}

export interface ClaimedDelivery extends Pick<WebhookRow, 'url' | 'secretId'> {
  readonly id: string;
  readonly webhookId: string;
  readonly inPlatform: boolean;
  readonly notification: Notification;
  /** Includes this attempt. */
  readonly attempts: number;
}

export interface AttemptResult {
  readonly responseStatus: number | null;
  /** Null if the receiver accepted the notification. */
  readonly error: string | null;
  /** How long the receiver asked to get no request. */
  readonly pauseMs?: number;
}

/** The worker's view of the outbox and of all tenants' deliveries. */
export abstract class NotificationRepository {
  /** The next rows that have not been turned into deliveries; undefined if there are none. */
  abstract unread(): Promise<OutboxRange | undefined>;
  /** The range's events that have one of these reasons, in order, without those of deleted clusters. */
  abstract events(range: OutboxRange, reasons: readonly string[]): Promise<PublishedEvent[]>;
  /** The enabled webhooks of these tenants and of the platform. */
  abstract subscribers(tenantIds: readonly string[]): Promise<Subscriber[]>;
  /** Atomically creates the deliveries and marks the range as read. Does nothing if another worker was first. */
  abstract queue(range: OutboxRange, notifications: readonly RoutedNotification[]): Promise<void>;
  /** Claims at most one due delivery of each webhook that has no attempt in progress. Tenants take turns. */
  abstract claim(limit: number, claimMs: number, webhookId?: string): Promise<ClaimedDelivery[]>;
  /** Ends an attempt, unless another worker has taken it over. Without `retryInMs`, a failure is final. */
  abstract record(
    delivery: ClaimedDelivery,
    result: AttemptResult,
    retryInMs: number | undefined,
  ): Promise<void>;
  /** Disables the delivery's webhook, unless its URL has changed since the claim. */
  abstract disable(delivery: ClaimedDelivery): Promise<void>;
  /** Enforces the limits of the delivery log and deletes unused secrets. Returns how many pending deliveries it dropped. */
  abstract prune(): Promise<number>;
}
