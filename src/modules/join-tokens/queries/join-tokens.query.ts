import { Query } from '@nestjs/cqrs';
import type { Page, PageRequest } from '../../../platform/http/paging';
import type { JoinTokenRow } from '../join-token.repository';

export class ListMachineJoinTokens extends Query<Page<JoinTokenRow>> {
  constructor(
    readonly tenantId: string,
    readonly page: PageRequest,
  ) {
    super();
  }
}

export class GetMachineJoinToken extends Query<JoinTokenRow> {
  constructor(
    readonly tenantId: string,
    readonly id: string,
  ) {
    super();
  }
}
