import { Module } from '@nestjs/common';
import {
  CreateWebhookHandler,
  DeleteWebhookHandler,
  TestWebhookHandler,
  UpdateWebhookHandler,
} from './commands/webhooks.handler';
import {
  GetWebhookHandler,
  ListWebhookDeliveriesHandler,
  ListWebhooksHandler,
} from './queries/webhooks.handler';
import { WebhooksController } from './webhooks.controller';

@Module({
  controllers: [WebhooksController],
  providers: [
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
