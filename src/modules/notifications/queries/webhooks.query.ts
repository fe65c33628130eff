import { Query } from '@nestjs/cqrs';
import type { Page, PageRequest } from '../../../platform/http/paging';
import type { DeliveryRow, WebhookRow } from '../webhook.repository';

export class ListWebhooks extends Query<WebhookRow[]> {
  constructor(readonly tenantId: string) {
    super();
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

export class ListWebhookDeliveries extends Query<Page<DeliveryRow>> {
  constructor(
    readonly tenantId: string,
    readonly name: string,
    readonly page: PageRequest,
  ) {
    super();
  }
}
