import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { Page, PageRequest } from '../../platform/http/paging';
import { RequestSetRepository, type RequestSetFilter, type RequestSetRow } from './request-set.repository';

export class ListRequestSets extends Query<Page<RequestSetRow>> {
  constructor(
    readonly page: PageRequest,
    readonly filter: RequestSetFilter,
  ) {
    super();
  }
}

@QueryHandler(ListRequestSets)
export class ListRequestSetsHandler implements IQueryHandler<ListRequestSets> {
  constructor(private readonly sets: RequestSetRepository) {}

  execute({ page, filter }: ListRequestSets): Promise<Page<RequestSetRow>> {
    return this.sets.list(page, filter);
  }
}
