import { Controller } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import { Config } from '../../platform/config/config';
import { PageTokens } from '../../platform/http/paging';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { invocationOf } from '../../platform/http/invocation-of';
import { CreateJoinToken } from './agents/create-join-token.command';
import { CreateProvider } from './create-provider.command';
import { GetProvider } from './get-provider.query';
import { ListAgents } from './agents/list-agents.query';
import { ListJoinTokens } from './agents/list-join-tokens.query';
import { ListProviders } from './list-providers.query';
import {
  createJoinToken,
  createProvider,
  deleteProvider,
  deleteTenantProvider,
  pointAlias,
  listAgents,
  listJoinTokens,
  listProviders,
  presentAgent,
  presentJoinToken,
  presentProvider,
  revokeAgent,
  revokeJoinToken,
  setIsolation,
} from './providers.schemas';
import { DeleteTenantProvider } from './delete-tenant-provider.command';
import { DeleteProvider, PointAlias } from './placement.command';
import { getProvider, presentProviderDetails } from './provider-details.schemas';
import { SetProviderIsolation } from './set-isolation.command';
import { RevokeAgent } from './agents/revoke-agent.command';
import { RevokeJoinToken } from './agents/revoke-join-token.command';

@Controller()
export class ProvidersController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
    private readonly pages: PageTokens,
    private readonly config: Config,
  ) {}

  @Route(listProviders)
  async list(@Checked() call: Call<typeof listProviders>): Promise<ResponseOf<typeof listProviders>> {
    const paging = this.pages.open([call.tenant.id, 'providers'], call.query);
    const page = await this.queries.execute(new ListProviders(call.tenant.id, paging.request));
    return paging.answer(page, presentProvider);
  }

  @Route(getProvider)
  async get(@Checked() call: Call<typeof getProvider>): Promise<ResponseOf<typeof getProvider>> {
    const details = await this.queries.execute(new GetProvider(call.tenant.id, call.params.name));
    return presentProviderDetails(details, call.tenant.name, this.config.values);
  }

  @Route(createProvider)
  async create(@Checked() call: Call<typeof createProvider>): Promise<ResponseOf<typeof createProvider>> {
    const inPlatform = call.principal.isPlatform && call.tenant.id === call.principal.tenantId;
    const command = new CreateProvider(invocationOf(call), inPlatform, call.body.name, call.body.alias);
    return presentProvider(await this.commands.execute(command));
  }

  @Route(setIsolation)
  async setIsolation(@Checked() call: Call<typeof setIsolation>): Promise<ResponseOf<typeof setIsolation>> {
    const command = new SetProviderIsolation(invocationOf(call), call.params.name, call.body.isolation);
    return presentProvider(await this.commands.execute(command));
  }

  @Route(pointAlias)
  async pointAlias(@Checked() call: Call<typeof pointAlias>): Promise<void> {
    await this.commands.execute(new PointAlias(invocationOf(call), call.params.name, call.body.provider));
  }

  @Route(deleteProvider)
  async delete(@Checked() call: Call<typeof deleteProvider>): Promise<void> {
    await this.commands.execute(new DeleteProvider(invocationOf(call), call.params.name));
  }

  @Route(deleteTenantProvider)
  async deleteOwn(@Checked() call: Call<typeof deleteTenantProvider>): Promise<void> {
    await this.commands.execute(new DeleteTenantProvider(invocationOf(call), call.params.name));
  }

  @Route(listAgents)
  async agents(@Checked() call: Call<typeof listAgents>): Promise<ResponseOf<typeof listAgents>> {
    const agents = await this.queries.execute(new ListAgents(call.tenant.id, call.params.name));
    return { items: agents.map(presentAgent) };
  }

  @Route(revokeAgent)
  async revokeAgent(@Checked() call: Call<typeof revokeAgent>): Promise<void> {
    const { name, agent } = call.params;
    await this.commands.execute(new RevokeAgent(invocationOf(call), name, agent));
  }

  @Route(listJoinTokens)
  async joinTokens(@Checked() call: Call<typeof listJoinTokens>): Promise<ResponseOf<typeof listJoinTokens>> {
    const paging = this.pages.open([call.tenant.id, 'join-tokens', call.params.name], call.query);
    const page = await this.queries.execute(
      new ListJoinTokens(call.tenant.id, call.params.name, paging.request),
    );
    return paging.answer(page, presentJoinToken);
  }

  @Route(revokeJoinToken)
  async revokeJoinToken(@Checked() call: Call<typeof revokeJoinToken>): Promise<void> {
    const { name, joinToken } = call.params;
    await this.commands.execute(new RevokeJoinToken(invocationOf(call), name, joinToken));
  }

  @Route(createJoinToken)
  async joinToken(
    @Checked() call: Call<typeof createJoinToken>,
  ): Promise<ResponseOf<typeof createJoinToken>> {
    const command = new CreateJoinToken(invocationOf(call), call.params.name, call.body.ttlSeconds);
    const { id, token, expiresAt } = await this.commands.execute(command);
    return { id, token, expiresAt: expiresAt.toISOString() };
  }
}
