import { QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { Breaker } from '../../../domain/fleet/remediation-breaker';
import { ListBreakers } from './breaker.query';
import { BreakerRepository } from '../breaker.repository';

@QueryHandler(ListBreakers)
export class ListBreakersHandler implements IQueryHandler<ListBreakers> {
  constructor(private readonly breakers: BreakerRepository) {}

  execute(): Promise<readonly Breaker[]> {
    return this.breakers.listOpen();
  }
}
