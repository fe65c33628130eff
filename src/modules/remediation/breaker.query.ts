import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { Breaker } from '../../domain/remediation/remediation-breaker';
import { BreakerRepository } from './breaker.repository';

export class ListBreakers extends Query<readonly Breaker[]> {
  constructor(readonly provider: string | undefined) {
    super();
  }
}

@QueryHandler(ListBreakers)
export class ListBreakersHandler implements IQueryHandler<ListBreakers> {
  constructor(private readonly breakers: BreakerRepository) {}

  execute({ provider }: ListBreakers): Promise<readonly Breaker[]> {
    return this.breakers.listOpen(provider);
  }
}
