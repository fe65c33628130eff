import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { currentReach } from '../../../database/cluster-reach';
import { batched } from '../../../platform/batching';
import type { Page, PageRequest } from '../../../platform/http/paging';
import { TenantUnitOfWork, type TenantReader } from '../../../database/tenant-unit-of-work';
import type {
  ClusterFilter,
  ClusterGroup,
  ClusterMachineRow,
  ClusterOverview,
  ClusterRow,
} from '../cluster-rows';
import { ClusterRepository } from '../cluster.repository';
import { ClusterMachineRepository } from '../machines/cluster-machine.repository';
import { existing } from '../existing-cluster';

export const findCluster = async (
  clusters: ClusterRepository,
  reader: TenantReader,
  name: string,
): Promise<ClusterOverview> => existing(await clusters.findOverview(reader, { name }), name);

export class ListClusters extends Query<Page<ClusterOverview>> {
  constructor(
    readonly tenantId: string,
    readonly page: PageRequest,
    readonly input: ClusterFilter,
  ) {
    super();
  }
}

@QueryHandler(ListClusters)
export class ListClustersHandler implements IQueryHandler<ListClusters> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
  ) {}

  execute({ tenantId, page, input }: ListClusters): Promise<Page<ClusterOverview>> {
    return this.clusters.list(this.work.reader(tenantId), page, input);
  }
}

export class GetStoredCluster extends Query<ClusterRow> {
  constructor(
    readonly tenantId: string,
    readonly name: string,
  ) {
    super();
  }
}

@QueryHandler(GetStoredCluster)
export class GetStoredClusterHandler implements IQueryHandler<GetStoredCluster> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
  ) {}

  execute({ tenantId, name }: GetStoredCluster): Promise<ClusterRow> {
    return this.work.run(tenantId, async (tx) => existing(await this.clusters.find(tx, name), name));
  }
}

export class CountClusters extends Query<readonly ClusterGroup[]> {
  constructor(readonly tenantId: string) {
    super();
  }
}

@QueryHandler(CountClusters)
export class CountClustersHandler implements IQueryHandler<CountClusters> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
  ) {}

  execute({ tenantId }: CountClusters): Promise<readonly ClusterGroup[]> {
    return this.work.run(tenantId, (tx) => this.clusters.count(tx));
  }
}

export class GetCluster extends Query<ClusterOverview> {
  constructor(
    readonly tenantId: string,
    readonly name: string,
  ) {
    super();
  }
}

@QueryHandler(GetCluster)
export class GetClusterHandler implements IQueryHandler<GetCluster> {
  private readonly findInBatch = batched((names, tenantId) =>
    this.clusters.findOverviews(this.work.reader(tenantId), names),
  );

  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
  ) {}

  /** A tenant's concurrent reads share one statement, unless their callers can see only some clusters. */
  async execute({ tenantId, name }: GetCluster): Promise<ClusterOverview> {
    return currentReach() === undefined
      ? existing(await this.findInBatch(name, tenantId), name)
      : findCluster(this.clusters, this.work.reader(tenantId), name);
  }
}

export class ListClusterMachines extends Query<Page<ClusterMachineRow>> {
  constructor(
    readonly tenantId: string,
    readonly cluster: string,
    readonly page: PageRequest,
  ) {
    super();
  }
}

@QueryHandler(ListClusterMachines)
export class ListClusterMachinesHandler implements IQueryHandler<ListClusterMachines> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly machines: ClusterMachineRepository,
  ) {}

  execute({ tenantId, cluster, page }: ListClusterMachines): Promise<Page<ClusterMachineRow>> {
    return this.work.run(tenantId, async (tx) => {
      const { id } = await findCluster(this.clusters, tx, cluster);
      return this.machines.list(tx, id, page);
    });
  }
}
