import { Command } from '@nestjs/cqrs';
import type { NotificationType } from '../../../domain/notifications/notification';
import type { WebhookFormat } from '../../../domain/notifications/webhook';
import type { Invocation } from '../../tenancy/invocation';
import type { DeliveryRow, WebhookRow } from '../webhook.repository';

export interface WebhookSettings {
  readonly name: string;
  readonly format: WebhookFormat;
  readonly url: string;
  readonly events: readonly NotificationType[];
  readonly enabled: boolean;
}

export interface CreatedWebhook {
  readonly webhook: WebhookRow;
  /** Null in Slack's format, which is not signed. */
  readonly signingSecret: string | null;
}

export class CreateWebhook extends Command<CreatedWebhook> {
  constructor(
    readonly invocation: Invocation,
    readonly inPlatform: boolean,
    readonly request: WebhookSettings,
  ) {
    super();
  }
}

export class UpdateWebhook extends Command<WebhookRow> {
  constructor(
    readonly invocation: Invocation,
    readonly inPlatform: boolean,
    readonly name: string,
    readonly request: { readonly [K in 'url' | 'events' | 'enabled']?: WebhookSettings[K] | undefined },
  ) {
    super();
  }
}

export class DeleteWebhook extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly name: string,
  ) {
    super();
  }
}

export class TestWebhook extends Command<DeliveryRow> {
  constructor(
    readonly invocation: Invocation,
    readonly name: string,
  ) {
    super();
  }
}
