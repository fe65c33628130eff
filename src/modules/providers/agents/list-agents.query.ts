import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import { hasRevokedJoinToken } from '../../../domain/providers/agent-join-tokens';
import { existingProvider } from '../existing-provider';
import { TenantProviderRepository, type AgentRow } from '../tenant-provider.repository';

export interface ListedAgent extends AgentRow {
  readonly joinTokenRevoked: boolean;
}

export class ListAgents extends Query<readonly ListedAgent[]> {
  constructor(
    readonly tenantId: string,
    readonly provider: string,
  ) {
    super();
  }
}

@QueryHandler(ListAgents)
export class ListAgentsHandler implements IQueryHandler<ListAgents> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly providers: TenantProviderRepository,
  ) {}

  execute({ tenantId, provider: name }: ListAgents): Promise<readonly ListedAgent[]> {
    return this.work.run(tenantId, async (tx) => {
      const provider = existingProvider(await this.providers.find(tx, name), name);
      const agents = await this.providers.listAgents(tx, provider.id);
      const tokens = await this.providers.joinTokensOf(tx, provider.id);
      return agents.map((agent) => ({ ...agent, joinTokenRevoked: hasRevokedJoinToken(agent, tokens) }));
    });
  }
}
