import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { Page, PageRequest } from '../../platform/http/paging';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { JoinTokenRepository, type JoinTokenRow } from './join-token.repository';

export class ListMachineJoinTokens extends Query<Page<JoinTokenRow>> {
  constructor(
    readonly tenantId: string,
    readonly page: PageRequest,
  ) {
    super();
  }
}

@QueryHandler(ListMachineJoinTokens)
export class ListMachineJoinTokensHandler implements IQueryHandler<ListMachineJoinTokens> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly tokens: JoinTokenRepository,
  ) {}

  execute({ tenantId, page }: ListMachineJoinTokens): Promise<Page<JoinTokenRow>> {
    return this.work.run(tenantId, (tx) => this.tokens.list(tx, page));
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

@QueryHandler(GetMachineJoinToken)
export class GetMachineJoinTokenHandler implements IQueryHandler<GetMachineJoinToken> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly tokens: JoinTokenRepository,
  ) {}

  execute({ tenantId, id }: GetMachineJoinToken): Promise<JoinTokenRow> {
    return this.work.run(tenantId, (tx) => this.tokens.get(tx, id));
  }
}
