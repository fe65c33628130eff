import { Module } from '@nestjs/common';
import { TenancyModule } from '../tenancy/tenancy.module';
import { WebhookRepository } from './webhook.repository';
import {
  CreateWebhookHandler,
  DeleteWebhookHandler,
  TestWebhookHandler,
  UpdateWebhookHandler,
} from './webhooks.command';
import { WebhooksController } from './webhooks.controller';
import { GetWebhookHandler, ListWebhookDeliveriesHandler, ListWebhooksHandler } from './webhooks.query';

@Module({
  imports: [TenancyModule],
  controllers: [WebhooksController],
  providers: [
    WebhookRepository,
    CreateWebhookHandler,
    UpdateWebhookHandler,
    DeleteWebhookHandler,
    TestWebhookHandler,
    ListWebhooksHandler,
    GetWebhookHandler,
    ListWebhookDeliveriesHandler,
  ],
})
export class NotificationsModule {}
