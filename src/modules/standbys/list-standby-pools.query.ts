import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { Inventory } from '../../domain/standbys/plan-pools';
import { StandbyInventory } from '../templates/standbys/standby-inventory';
import { StandbyRepository, type PoolRow } from '../templates/standbys/standby.repository';

export class ListStandbyPools extends Query<Inventory<PoolRow>> {}

@QueryHandler(ListStandbyPools)
export class ListStandbyPoolsHandler implements IQueryHandler<ListStandbyPools> {
  constructor(
    private readonly repository: StandbyRepository,
    private readonly inventory: StandbyInventory,
  ) {}

  async execute(): Promise<Inventory<PoolRow>> {
    return this.inventory.take(await this.repository.listPools());
  }
}
