import { QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { Page } from '../../../platform/http/paging';
import { TenantUnitOfWork } from '../../tenancy/tenant-unit-of-work';
import { existingProvider } from '../existing-provider';
import { TenantProviderRepository, type JoinTokenRow } from '../tenant-provider.repository';
import { ListJoinTokens } from './list-join-tokens.query';

@QueryHandler(ListJoinTokens)
export class ListJoinTokensHandler implements IQueryHandler<ListJoinTokens> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly providers: TenantProviderRepository,
  ) {}

  execute({ tenantId, provider: name, page }: ListJoinTokens): Promise<Page<JoinTokenRow>> {
    return this.work.run(tenantId, async (tx) => {
      const provider = existingProvider(await this.providers.find(tx, name), name);
      return this.providers.listJoinTokens(tx, provider.id, page);
    });
  }
}
