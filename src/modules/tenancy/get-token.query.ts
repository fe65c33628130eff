import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { DomainError } from '../../domain/shared/errors';
import { markDeletedClusters } from '../../database/deleted-clusters';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { TokenRepository, type TokenRow } from './token.repository';

export class GetToken extends Query<TokenRow> {
  constructor(
    readonly tenantId: string,
    readonly name: string,
  ) {
    super();
  }
}

@QueryHandler(GetToken)
export class GetTokenHandler implements IQueryHandler<GetToken> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly tokens: TokenRepository,
  ) {}

  async execute({ tenantId, name }: GetToken): Promise<TokenRow> {
    const [token] = await this.work.run(tenantId, async (tx) => {
      const found = await this.tokens.find(tx, name);
      return markDeletedClusters(tx, found === undefined ? [] : [found]);
    });
    if (token === undefined) {
      throw new DomainError('not-found', 'TOKEN_NOT_FOUND', `there is no token ${name}`);
    }
    return token;
  }
}
