import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import { existingProvider } from '../existing-provider';
import { TenantProviderRepository, type AgentRow } from '../tenant-provider.repository';

export class ListAgents extends Query<readonly AgentRow[]> {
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

  execute({ tenantId, provider: name }: ListAgents): Promise<readonly AgentRow[]> {
    return this.work.run(tenantId, async (tx) => {
      const provider = existingProvider(await this.providers.find(tx, name), name);
      return this.providers.listAgents(tx, provider.id);
    });
  }
}
