import type { Notification, NotificationType } from '../../domain/notifications/notification';
import type { DeliveryState, WebhookFormat } from '../../domain/notifications/webhook';
import { DomainError } from '../../domain/shared/errors';
import type { Page, PageRequest } from '../../platform/http/paging';
import type { TenantTx } from '../tenancy/tenant-unit-of-work';

export interface WebhookRow {
  readonly id: string;
  readonly name: string;
  readonly format: WebhookFormat;
  /** Null in Slack's format, where the URL is the secret. */
  readonly url: string | null;
  readonly host: string;
  readonly secretId: string;
  /** Empty means all types. */
  readonly events: readonly NotificationType[];
  readonly enabled: boolean;
  readonly createdBy: string;
  readonly createdAt: Date;
}

export type WebhookChange = Partial<Pick<WebhookRow, 'url' | 'host' | 'secretId' | 'events' | 'enabled'>>;

export interface DeliveryRow {
  readonly id: string;
  readonly notification: Notification;
  readonly state: DeliveryState;
  readonly attempts: number;
  readonly createdAt: Date;
  readonly lastAttemptAt: Date | null;
  readonly nextAttemptAt: Date | null;
  readonly responseStatus: number | null;
  readonly error: string | null;
}

export const webhookNotFound = (name: string): DomainError =>
  new DomainError('not-found', 'WEBHOOK_NOT_FOUND', `there is no webhook ${name}`);

export abstract class WebhookRepository {
  abstract list(tx: TenantTx): Promise<WebhookRow[]>;
  /** @throws WEBHOOK_NOT_FOUND */
  abstract get(tx: TenantTx, name: string): Promise<WebhookRow>;
  /** @throws WEBHOOK_NAME_TAKEN */
  abstract create(tx: TenantTx, webhook: Omit<WebhookRow, 'id' | 'createdAt'>): Promise<WebhookRow>;
  /** @throws WEBHOOK_NOT_FOUND */
  abstract update(tx: TenantTx, webhook: WebhookRow, change: WebhookChange): Promise<WebhookRow>;
  /** The cleanup job deletes its secret and its deliveries. */
  abstract remove(tx: TenantTx, id: string): Promise<void>;
  /** Newest first. */
  abstract deliveries(tx: TenantTx, webhookId: string, page: PageRequest): Promise<Page<DeliveryRow>>;
  /** Queues a test notification, or returns the one that is already pending. */
  abstract queueTest(tx: TenantTx, webhookId: string, test: Notification): Promise<DeliveryRow>;
}
