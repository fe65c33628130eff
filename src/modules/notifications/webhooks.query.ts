import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { Page, PageRequest } from '../../platform/http/paging';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { WebhookRepository, type DeliveryRow, type WebhookRow } from './webhook.repository';

export class ListWebhooks extends Query<WebhookRow[]> {
  constructor(readonly tenantId: string) {
    super();
  }
}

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

export class GetWebhook extends Query<WebhookRow> {
  constructor(
    readonly tenantId: string,
    readonly name: string,
  ) {
    super();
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

export class ListWebhookDeliveries extends Query<Page<DeliveryRow>> {
  constructor(
    readonly tenantId: string,
    readonly name: string,
    readonly page: PageRequest,
  ) {
    super();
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
