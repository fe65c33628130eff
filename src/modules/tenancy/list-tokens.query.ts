import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { Page, PageRequest } from '../../platform/http/paging';
import { markDeletedClusters } from '../../database/deleted-clusters';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { TokenRepository, type TokenRow } from './token.repository';

export class ListTokens extends Query<Page<TokenRow>> {
  constructor(
    readonly tenantId: string,
    readonly page: PageRequest,
  ) {
    super();
  }
}

@QueryHandler(ListTokens)
export class ListTokensHandler implements IQueryHandler<ListTokens> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly tokens: TokenRepository,
  ) {}

  execute({ tenantId, page }: ListTokens): Promise<Page<TokenRow>> {
    return this.work.run(tenantId, async (tx) => {
      const found = await this.tokens.list(tx, page);
      return { ...found, items: await markDeletedClusters(tx, found.items) };
    });
  }
}
