import { QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { Page } from '../../../platform/http/paging';
import {
  FleetRepository,
  type FleetAgent,
  type FleetCluster,
  type FleetFigures,
  type FleetOperation,
} from '../fleet.repository';
import { CountFleet, ListFleetAgents, ListFleetClusters, ListFleetOperations } from './fleet.query';

@QueryHandler(CountFleet)
export class CountFleetHandler implements IQueryHandler<CountFleet> {
  constructor(private readonly fleet: FleetRepository) {}

  execute(): Promise<FleetFigures> {
    return this.fleet.count();
  }
}

@QueryHandler(ListFleetClusters)
export class ListFleetClustersHandler implements IQueryHandler<ListFleetClusters> {
  constructor(private readonly fleet: FleetRepository) {}

  execute({ page, input }: ListFleetClusters): Promise<Page<FleetCluster>> {
    return this.fleet.clusters(page, input);
  }
}

@QueryHandler(ListFleetOperations)
export class ListFleetOperationsHandler implements IQueryHandler<ListFleetOperations> {
  constructor(private readonly fleet: FleetRepository) {}

  execute({ page, kind }: ListFleetOperations): Promise<Page<FleetOperation>> {
    return this.fleet.operations(page, kind);
  }
}

@QueryHandler(ListFleetAgents)
export class ListFleetAgentsHandler implements IQueryHandler<ListFleetAgents> {
  constructor(private readonly fleet: FleetRepository) {}

  execute({ page }: ListFleetAgents): Promise<Page<FleetAgent>> {
    return this.fleet.agents(page);
  }
}
