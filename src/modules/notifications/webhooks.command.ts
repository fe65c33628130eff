import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { testNotification, type NotificationType } from '../../domain/notifications/notification';
import {
  admitAnotherWebhook,
  admitMoveWithHeader,
  admitSubscription,
  splitHeader,
  type WebhookFormat,
} from '../../domain/notifications/webhook';
import { AuditLog, type AuditEntry } from '../../database/audit-log';
import type { Invocation } from '../../platform/http/invocation';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { TenantRepository } from '../access/tenant.repository';
import { WebhookNetworks } from './webhook-networks';
import { newSigningSecret } from './webhook-request';
import { WebhookSecrets } from './webhook-secrets';
import {
  WebhookRepository,
  type DeliveryRow,
  type WebhookChange,
  type WebhookRow,
} from './webhook.repository';

/** The audit log gets only the host, because the rest of a URL can hold a credential. */
const auditDetail = ({
  format,
  host,
  events,
  enabled,
  authHeaderName,
}: WebhookRow): AuditEntry['detail'] => ({
  format,
  host,
  events,
  enabled,
  ...(authHeaderName !== null && { authHeaderName }),
});

async function sealHeader(
  secrets: WebhookSecrets,
  line: string | null,
): Promise<Pick<WebhookRow, 'authHeaderName' | 'authSecretId'>> {
  const header = line === null ? null : splitHeader(line);
  return { authHeaderName: header?.name ?? null, authSecretId: header && (await secrets.seal(header.value)) };
}

export interface WebhookSettings {
  readonly name: string;
  readonly format: WebhookFormat;
  readonly url: string;
  readonly events: readonly NotificationType[];
  readonly enabled: boolean;
  readonly authHeader?: string | null | undefined;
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

@CommandHandler(CreateWebhook)
export class CreateWebhookHandler implements ICommandHandler<CreateWebhook> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly tenants: TenantRepository,
    private readonly webhooks: WebhookRepository,
    private readonly secrets: WebhookSecrets,
    private readonly networks: WebhookNetworks,
    private readonly audit: AuditLog,
  ) {}

  async execute({
    invocation,
    inPlatform,
    request: { authHeader = null, ...request },
  }: CreateWebhook): Promise<CreatedWebhook> {
    const url = new URL(request.url);
    admitSubscription(request.events, inPlatform);
    this.networks.admit(url, inPlatform);
    const isSlack = request.format === 'slack';
    const signingSecret = isSlack ? null : newSigningSecret();
    // Store the secret before the row that refers to it.
    const secretId = await this.secrets.seal(signingSecret ?? request.url);
    const header = await sealHeader(this.secrets, authHeader);
    return this.work.run(invocation.tenantId, async (tx) => {
      await this.tenants.lock(tx);
      admitAnotherWebhook((await this.webhooks.list(tx)).length);
      const webhook = await this.webhooks.create(tx, {
        ...request,
        url: isSlack ? null : request.url,
        host: url.host,
        secretId,
        ...header,
        createdBy: invocation.actor,
      });
      await this.audit.allowed(
        tx,
        invocation,
        'webhook.create',
        `webhook/${webhook.name}`,
        auditDetail(webhook),
      );
      return { webhook, signingSecret };
    });
  }
}

export class UpdateWebhook extends Command<WebhookRow> {
  constructor(
    readonly invocation: Invocation,
    readonly inPlatform: boolean,
    readonly name: string,
    readonly request: {
      readonly [K in 'url' | 'events' | 'enabled' | 'authHeader']?: WebhookSettings[K] | undefined;
    },
  ) {
    super();
  }
}

@CommandHandler(UpdateWebhook)
export class UpdateWebhookHandler implements ICommandHandler<UpdateWebhook> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly webhooks: WebhookRepository,
    private readonly secrets: WebhookSecrets,
    private readonly networks: WebhookNetworks,
    private readonly audit: AuditLog,
  ) {}

  async execute({ invocation, inPlatform, name, request }: UpdateWebhook): Promise<WebhookRow> {
    const { url, events, enabled, authHeader } = request;
    admitSubscription(events ?? [], inPlatform);
    const found = await this.work.run(invocation.tenantId, (tx) => this.webhooks.get(tx, name));
    if (url !== undefined && authHeader === undefined && found.authSecretId !== null) {
      const former = found.url ?? (await this.secrets.open(found.secretId));
      admitMoveWithHeader(former === undefined ? '' : new URL(former).origin, new URL(url).origin);
    }
    const change = {
      ...(url !== undefined && (await this.changeUrl(found, url, inPlatform))),
      ...(authHeader !== undefined && (await sealHeader(this.secrets, authHeader))),
      ...(events !== undefined && { events }),
      ...(enabled !== undefined && { enabled }),
    };
    return this.work.run(invocation.tenantId, async (tx) => {
      const updated = await this.webhooks.update(tx, found, change);
      await this.audit.allowed(
        tx,
        invocation,
        'webhook.update',
        `webhook/${updated.name}`,
        auditDetail(updated),
      );
      return updated;
    });
  }

  private async changeUrl({ format }: WebhookRow, url: string, inPlatform: boolean): Promise<WebhookChange> {
    const parsed = new URL(url);
    this.networks.admit(parsed, inPlatform);
    return {
      host: parsed.host,
      ...(format === 'slack' ? { secretId: await this.secrets.seal(url) } : { url }),
    };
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

@CommandHandler(DeleteWebhook)
export class DeleteWebhookHandler implements ICommandHandler<DeleteWebhook> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly webhooks: WebhookRepository,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, name }: DeleteWebhook): Promise<void> {
    return this.work.run(invocation.tenantId, async (tx) => {
      const webhook = await this.webhooks.get(tx, name);
      await this.webhooks.remove(tx, webhook.id);
      await this.audit.allowed(
        tx,
        invocation,
        'webhook.delete',
        `webhook/${webhook.name}`,
        auditDetail(webhook),
      );
    });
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

@CommandHandler(TestWebhook)
export class TestWebhookHandler implements ICommandHandler<TestWebhook> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly tenants: TenantRepository,
    private readonly webhooks: WebhookRepository,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, name }: TestWebhook): Promise<DeliveryRow> {
    return this.work.run(invocation.tenantId, async (tx) => {
      // The lock keeps concurrent requests from queuing a test each.
      const tenant = await this.tenants.lock(tx);
      const webhook = await this.webhooks.get(tx, name);
      await this.audit.allowed(
        tx,
        invocation,
        'webhook.test',
        `webhook/${webhook.name}`,
        auditDetail(webhook),
      );
      return this.webhooks.queueTest(tx, webhook.id, testNotification(tenant.name, name, new Date()));
    });
  }
}
