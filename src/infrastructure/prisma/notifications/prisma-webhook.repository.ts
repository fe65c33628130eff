import { TEST_TYPE, type Notification } from '../../../domain/notifications/notification';
import { DomainError } from '../../../domain/shared/errors';
import type { WebhookDelivery } from '../../../generated/prisma/client';
import {
  webhookNotFound,
  WebhookRepository,
  type DeliveryRow,
  type WebhookChange,
  type WebhookRow,
} from '../../../modules/notifications/webhook.repository';
import type { TenantTx } from '../../../modules/tenancy/tenant-unit-of-work';
import { cutPage, type Page, type PageRequest } from '../../../platform/http/paging';
import { newId } from '../../../platform/ids';
import { json } from '../clusters/json-columns';
import { clientOf } from '../prisma-tenant-unit-of-work';
import { translateUnique } from '../translate-unique';

const deliveryOf = (row: WebhookDelivery): DeliveryRow => row as unknown as DeliveryRow;

export class PrismaWebhookRepository extends WebhookRepository {
  async list(tx: TenantTx): Promise<WebhookRow[]> {
    return (await clientOf(tx).webhook.findMany({ orderBy: { name: 'asc' } })) as WebhookRow[];
  }

  async get(tx: TenantTx, name: string): Promise<WebhookRow> {
    const row = await clientOf(tx).webhook.findFirst({ where: { name } });
    if (row === null) {
      throw webhookNotFound(name);
    }
    return row as WebhookRow;
  }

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

  async update(
    tx: TenantTx,
    { id, name }: WebhookRow,
    { events, ...change }: WebhookChange,
  ): Promise<WebhookRow> {
    const data = { ...change, name, ...(events && { events: [...new Set(events)] }) };
    const [row] = await clientOf(tx).webhook.updateManyAndReturn({ where: { id }, data });
    if (row === undefined) {
      throw webhookNotFound(name);
    }
    return row as WebhookRow;
  }

  async remove(tx: TenantTx, id: string): Promise<void> {
    await clientOf(tx).webhook.deleteMany({ where: { id } });
  }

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

  async queueTest(tx: TenantTx, webhookId: string, test: Notification): Promise<DeliveryRow> {
    const deliveries = clientOf(tx).webhookDelivery;
    const pending = await deliveries.findFirst({
      where: { webhookId, state: 'Pending', notification: { path: ['type'], equals: TEST_TYPE } },
    });
    const data = { id: newId(), tenantId: tx.tenantId, webhookId, notification: json(test) };
    return deliveryOf(pending ?? (await deliveries.create({ data })));
  }
}
