import { Controller } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import { PageTokens } from '../../platform/http/paging';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { invocationOf } from '../../platform/http/invocation-of';
import { ElevateSupportSession } from './elevate-support-session.command';
import { EndSupportSession } from './end-support-session.command';
import { OpenSupportSession } from './open-support-session.command';
import { SetSupportConsent } from './set-support-consent.command';
import { GetSupportConsent, ListSupportSessions } from './support.query';
import {
  elevateSupportSession,
  endSupportSession,
  getSupportConsent,
  giveSupportConsent,
  listSupportSessions,
  openSupportSession,
  presentConsent,
  presentSupportSession,
  withdrawSupportConsent,
} from './support.schemas';

@Controller()
export class SupportController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
    private readonly pages: PageTokens,
  ) {}

  @Route(listSupportSessions)
  async list(
    @Checked() call: Call<typeof listSupportSessions>,
  ): Promise<ResponseOf<typeof listSupportSessions>> {
    const paging = this.pages.open([call.tenant.id, 'support-sessions'], call.query);
    const query = new ListSupportSessions(call.tenant.id, paging.request);
    const page = await this.queries.execute(query);
    return paging.answer(page, presentSupportSession);
  }

  @Route(openSupportSession)
  async open(
    @Checked() call: Call<typeof openSupportSession>,
  ): Promise<ResponseOf<typeof openSupportSession>> {
    const command = new OpenSupportSession(invocationOf(call), call.principal, call.body);
    const { row, token } = await this.commands.execute(command);
    return { ...presentSupportSession(row), token };
  }

  @Route(elevateSupportSession)
  async elevate(
    @Checked() call: Call<typeof elevateSupportSession>,
  ): Promise<ResponseOf<typeof elevateSupportSession>> {
    const { clusters, reason } = call.body;
    const command = new ElevateSupportSession(invocationOf(call), call.params.session, clusters, reason);
    return presentSupportSession(await this.commands.execute(command));
  }

  @Route(endSupportSession)
  async end(@Checked() call: Call<typeof endSupportSession>): Promise<void> {
    await this.commands.execute(new EndSupportSession(invocationOf(call), call.params.session));
  }

  @Route(getSupportConsent)
  async consent(
    @Checked() call: Call<typeof getSupportConsent>,
  ): Promise<ResponseOf<typeof getSupportConsent>> {
    return presentConsent(await this.queries.execute(new GetSupportConsent(call.tenant.id)));
  }

  @Route(giveSupportConsent)
  async give(
    @Checked() call: Call<typeof giveSupportConsent>,
  ): Promise<ResponseOf<typeof giveSupportConsent>> {
    const { until } = call.body;
    const consent = { until: until === undefined ? null : new Date(until) };
    await this.commands.execute(new SetSupportConsent(invocationOf(call), consent));
    return presentConsent(await this.queries.execute(new GetSupportConsent(call.tenant.id)));
  }

  @Route(withdrawSupportConsent)
  async withdraw(@Checked() call: Call<typeof withdrawSupportConsent>): Promise<void> {
    await this.commands.execute(new SetSupportConsent(invocationOf(call), undefined));
  }
}
