import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { Page, PageRequest } from '../../../platform/http/paging';
import { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import { existingProvider } from '../existing-provider';
import { TenantProviderRepository } from '../tenant-provider.repository';
import type { ProviderToken } from '../../../domain/providers/agent-join-tokens';

export class ListJoinTokens extends Query<Page<ProviderToken>> {
  constructor(
    readonly tenantId: string,
    readonly provider: string,
    readonly page: PageRequest,
  ) {
    super();
  }
}

@QueryHandler(ListJoinTokens)
export class ListJoinTokensHandler implements IQueryHandler<ListJoinTokens> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly providers: TenantProviderRepository,
  ) {}

  execute({ tenantId, provider: name, page }: ListJoinTokens): Promise<Page<ProviderToken>> {
    return this.work.run(tenantId, async (tx) => {
      const provider = existingProvider(await this.providers.find(tx, name), name);
      return this.providers.listJoinTokens(tx, provider.id, page);
    });
  }
}
