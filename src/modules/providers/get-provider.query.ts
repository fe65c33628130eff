import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { existingProvider } from './existing-provider';
import {
  TenantProviderRepository,
  type AgentRow,
  type ProviderRow,
  type ProviderWork,
} from './tenant-provider.repository';

export interface ProviderDetails extends ProviderRow, ProviderWork {
  readonly agents: readonly AgentRow[];
}

export class GetProvider extends Query<ProviderDetails> {
  constructor(
    readonly tenantId: string,
    readonly provider: string,
  ) {
    super();
  }
}

@QueryHandler(GetProvider)
export class GetProviderHandler implements IQueryHandler<GetProvider> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly providers: TenantProviderRepository,
  ) {}

  execute({ tenantId, provider: name }: GetProvider): Promise<ProviderDetails> {
    return this.work.run(tenantId, async (tx) => {
      const provider = existingProvider(await this.providers.find(tx, name), name);
      const agents = await this.providers.listAgents(tx, provider.id);
      return { ...provider, ...(await this.providers.workOf(tx, provider.id)), agents };
    });
  }
}
