import { Controller } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import { PageTokens } from '../../platform/http/paging';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { invocationOf } from '../../platform/http/invocation-of';
import { CreateWebhook, DeleteWebhook, TestWebhook, UpdateWebhook } from './webhooks.command';
import { GetWebhook, ListWebhookDeliveries, ListWebhooks } from './webhooks.query';
import {
  createWebhook,
  deleteWebhook,
  getWebhook,
  listWebhookDeliveries,
  listWebhooks,
  presentDelivery,
  presentWebhook,
  testWebhook,
  updateWebhook,
} from './webhooks.schemas';

@Controller()
export class WebhooksController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
    private readonly pages: PageTokens,
  ) {}

  @Route(listWebhooks)
  async list(@Checked() call: Call<typeof listWebhooks>): Promise<ResponseOf<typeof listWebhooks>> {
    return { items: (await this.queries.execute(new ListWebhooks(call.tenant.id))).map(presentWebhook) };
  }

  @Route(createWebhook)
  async create(@Checked() call: Call<typeof createWebhook>): Promise<ResponseOf<typeof createWebhook>> {
    const command = new CreateWebhook(invocationOf(call), call.principal.isPlatform, call.body);
    const { webhook, signingSecret } = await this.commands.execute(command);
    return { ...presentWebhook(webhook), signingSecret };
  }

  @Route(getWebhook)
  async get(@Checked() call: Call<typeof getWebhook>): Promise<ResponseOf<typeof getWebhook>> {
    return presentWebhook(await this.queries.execute(new GetWebhook(call.tenant.id, call.params.webhook)));
  }

  @Route(updateWebhook)
  async update(@Checked() call: Call<typeof updateWebhook>): Promise<ResponseOf<typeof updateWebhook>> {
    const { principal, params, body } = call;
    const command = new UpdateWebhook(invocationOf(call), principal.isPlatform, params.webhook, body);
    return presentWebhook(await this.commands.execute(command));
  }

  @Route(deleteWebhook)
  async delete(@Checked() call: Call<typeof deleteWebhook>): Promise<void> {
    await this.commands.execute(new DeleteWebhook(invocationOf(call), call.params.webhook));
  }

  @Route(testWebhook)
  async test(@Checked() call: Call<typeof testWebhook>): Promise<ResponseOf<typeof testWebhook>> {
    return presentDelivery(
      await this.commands.execute(new TestWebhook(invocationOf(call), call.params.webhook)),
    );
  }

  @Route(listWebhookDeliveries)
  async deliveries(
    @Checked() { tenant, params, query }: Call<typeof listWebhookDeliveries>,
  ): Promise<ResponseOf<typeof listWebhookDeliveries>> {
    const paging = this.pages.open([tenant.id, 'webhook-deliveries', params.webhook], query);
    const page = await this.queries.execute(
      new ListWebhookDeliveries(tenant.id, params.webhook, paging.request),
    );
    return paging.answer(page, presentDelivery);
  }
}
