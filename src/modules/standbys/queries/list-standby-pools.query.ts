import { Query } from '@nestjs/cqrs';
import type { Inventory } from '../../../domain/standbys/plan-pools';
import type { PoolRow } from '../standby.repository';

export class ListStandbyPools extends Query<Inventory<PoolRow>> {}
