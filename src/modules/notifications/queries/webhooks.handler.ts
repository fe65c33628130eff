import { QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { Page } from '../../../platform/http/paging';
import { TenantUnitOfWork } from '../../tenancy/tenant-unit-of-work';
import { WebhookRepository, type DeliveryRow, type WebhookRow } from '../webhook.repository';
import { GetWebhook, ListWebhookDeliveries, ListWebhooks } from './webhooks.query';

@QueryHandler(ListWebhooks)
export class ListWebhooksHandler implements IQueryHandler<ListWebhooks> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly webhooks: WebhookRepository,
  ) {}

  execute({ tenantId }: ListWebhooks): Promise<WebhookRow[]> {
    return this.work.run(tenantId, (tx) => this.webhooks.list(tx));
  }
}

@QueryHandler(GetWebhook)
export class GetWebhookHandler implements IQueryHandler<GetWebhook> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly webhooks: WebhookRepository,
  ) {}

  execute({ tenantId, name }: GetWebhook): Promise<WebhookRow> {
    return this.work.run(tenantId, (tx) => this.webhooks.get(tx, name));
  }
}

@QueryHandler(ListWebhookDeliveries)
export class ListWebhookDeliveriesHandler implements IQueryHandler<ListWebhookDeliveries> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly webhooks: WebhookRepository,
  ) {}

  execute({ tenantId, name, page }: ListWebhookDeliveries): Promise<Page<DeliveryRow>> {
    return this.work.run(tenantId, async (tx) =>
      this.webhooks.deliveries(tx, (await this.webhooks.get(tx, name)).id, page),
    );
  }
}
