import { QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { Page } from '../../../platform/http/paging';
import { TenantUnitOfWork } from '../../tenancy/tenant-unit-of-work';
import { JoinTokenRepository, type JoinTokenRow } from '../join-token.repository';
import { GetMachineJoinToken, ListMachineJoinTokens } from './join-tokens.query';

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
