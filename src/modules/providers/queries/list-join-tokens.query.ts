import { Query } from '@nestjs/cqrs';
import type { Page, PageRequest } from '../../../platform/http/paging';
import type { JoinTokenRow } from '../tenant-provider.repository';

export class ListJoinTokens extends Query<Page<JoinTokenRow>> {
  constructor(
    readonly tenantId: string,
    readonly provider: string,
    readonly page: PageRequest,
  ) {
    super();
  }
}
