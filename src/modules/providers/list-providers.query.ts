import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { Page, PageRequest } from '../../platform/http/paging';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { TenantProviderRepository, type ProviderRow } from './tenant-provider.repository';

export class ListProviders extends Query<Page<ProviderRow>> {
  constructor(
    readonly tenantId: string,
    readonly page: PageRequest,
  ) {
    super();
  }
}

@QueryHandler(ListProviders)
export class ListProvidersHandler implements IQueryHandler<ListProviders> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly providers: TenantProviderRepository,
  ) {}

  execute({ tenantId, page }: ListProviders): Promise<Page<ProviderRow>> {
    return this.work.run(tenantId, (tx) => this.providers.list(tx, page));
  }
}
