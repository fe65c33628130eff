import { Injectable } from '@nestjs/common';
import { TEST_TYPE, type Notification, type NotificationType } from '../../domain/notifications/notification';
import type { DeliveryState, WebhookFormat } from '../../domain/notifications/webhook';
import { DomainError } from '../../domain/shared/errors';
import type { WebhookDelivery } from '../../generated/prisma/client';
import { json } from '../../database/statements/json-columns';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import { translateUnique } from '../../database/prisma/translate-unique';
import { cutPage, type Page, type PageRequest } from '../../platform/http/paging';
import { newId } from '../../platform/ids';
import type { TenantTx } from '../../database/tenant-unit-of-work';

export interface WebhookRow {
  readonly id: string;
  readonly name: string;
  readonly format: WebhookFormat;
  /** Null in Slack's format, where the URL is the secret. */
  readonly url: string | null;
  readonly host: string;
  readonly secretId: string;
  readonly authHeaderName: string | null;
  /** The secret that holds the header's value. */
  readonly authSecretId: string | null;
  /** Empty means all types. */
  readonly events: readonly NotificationType[];
  readonly enabled: boolean;
  readonly createdBy: string;
  readonly createdAt: Date;
}

export type WebhookChange = Partial<
  Pick<WebhookRow, 'url' | 'host' | 'secretId' | 'authHeaderName' | 'authSecretId' | 'events' | 'enabled'>
>;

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

const deliveryOf = (row: WebhookDelivery): DeliveryRow => row as unknown as DeliveryRow;

@Injectable()
export class WebhookRepository {
  async list(tx: TenantTx): Promise<WebhookRow[]> {
    return (await clientOf(tx).webhook.findMany({ orderBy: { name: 'asc' } })) as WebhookRow[];
  }

  /** @throws WEBHOOK_NOT_FOUND */
  async get(tx: TenantTx, name: string): Promise<WebhookRow> {
    const row = await clientOf(tx).webhook.findFirst({ where: { name } });
    if (row === null) {
      throw webhookNotFound(name);
    }
    return row as WebhookRow;
  }

  /** @throws WEBHOOK_NAME_TAKEN */
  async create(tx: TenantTx, webhook: Omit<WebhookRow, 'id' | 'createdAt'>): Promise<WebhookRow> {
    const data = { ...webhook, id: newId(), tenantId: tx.tenantId, events: [...new Set(webhook.events)] };
    const taken = (): DomainError =>
      new DomainError(
        'already-exists',
        'WEBHOOK_NAME_TAKEN',
        `a webhook named ${webhook.name} already exists`,
      );
    const write = clientOf(tx).webhook.create({ data });
    return (await translateUnique(write, { webhooks_tenant_id_name_key: taken })) as WebhookRow;
  }

  /** @throws WEBHOOK_NOT_FOUND */
  async update(
    tx: TenantTx,
    { id, name, host, authSecretId }: WebhookRow,
    { events, ...change }: WebhookChange,
  ): Promise<WebhookRow> {
    const data = { ...change, name, ...(events && { events: [...new Set(events)] }) };
    // Update only if the host and the auth header are still those that the caller checked. Otherwise two concurrent
    // updates could send one host's header to another host.
    const [row] = await clientOf(tx).webhook.updateManyAndReturn({ where: { id, host, authSecretId }, data });
    if (row === undefined) {
      await this.get(tx, name);
      throw new DomainError('stale', 'VERSION_CONFLICT', `webhook ${name} was changed meanwhile`);
    }
    return row as WebhookRow;
  }

  /** The cleanup job deletes its secret and its deliveries. */
  async remove(tx: TenantTx, id: string): Promise<void> {
    await clientOf(tx).webhook.deleteMany({ where: { id } });
  }

  /** Newest first. */
  async deliveries(
    tx: TenantTx,
    webhookId: string,
    { size, after }: PageRequest,
  ): Promise<Page<DeliveryRow>> {
    const rows = await clientOf(tx).webhookDelivery.findMany({
      where: { webhookId, ...(after?.[0] !== undefined && { id: { lt: after[0] } }) },
      orderBy: { id: 'desc' },
      take: size + 1,
    });
    return cutPage(rows.map(deliveryOf), size, ({ id }) => [id]);
  }

  /** Queues a test notification, or returns the one that is already pending. */
  async queueTest(tx: TenantTx, webhookId: string, test: Notification): Promise<DeliveryRow> {
    const deliveries = clientOf(tx).webhookDelivery;
    const pending = await deliveries.findFirst({
      where: { webhookId, state: 'Pending', notification: { path: ['type'], equals: TEST_TYPE } },
    });
    const data = { id: newId(), tenantId: tx.tenantId, webhookId, notification: json(test) };
    return deliveryOf(pending ?? (await deliveries.create({ data })));
  }
}
