import { Query } from '@nestjs/cqrs';
import type { Page, PageRequest } from '../../../platform/http/paging';
import type {
  FleetAgent,
  FleetCluster,
  FleetFigures,
  FleetOperation,
  FleetFilter,
} from '../fleet.repository';

export class CountFleet extends Query<FleetFigures> {}

export class ListFleetClusters extends Query<Page<FleetCluster>> {
  constructor(
    readonly page: PageRequest,
    readonly input: FleetFilter,
  ) {
    super();
  }
}

export class ListFleetOperations extends Query<Page<FleetOperation>> {
  constructor(
    readonly page: PageRequest,
    readonly kind: string | undefined,
  ) {
    super();
  }
}

export class ListFleetAgents extends Query<Page<FleetAgent>> {
  constructor(readonly page: PageRequest) {
    super();
  }
}
