import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { Page, PageRequest } from '../../platform/http/paging';
import type { ClusterRow } from '../clusters/cluster-rows';
import { ClusterRepository } from '../clusters/cluster.repository';
import { existing } from '../clusters/existing-cluster';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { StuckRepository, type StuckCluster, type UnownedMachine } from './stuck.repository';

export class ListStuck extends Query<Page<ClusterRow>> {
  constructor(
    readonly tenantId: string,
    readonly cluster: string | undefined,
    readonly page: PageRequest,
  ) {
    super();
  }
}

@QueryHandler(ListStuck)
export class ListStuckHandler implements IQueryHandler<ListStuck> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
  ) {}

  execute({ tenantId, cluster: name, page }: ListStuck): Promise<Page<ClusterRow>> {
    return this.work.run(tenantId, async (tx) =>
      name === undefined
        ? this.clusters.listStuck(tx, page)
        : { items: [existing(await this.clusters.find(tx, name), name)] },
    );
  }
}

export interface StuckAnywhere extends Page<StuckCluster> {
  /** Unowned machines are listed only on the first page. */
  readonly unowned: readonly UnownedMachine[];
}

export class ListStuckAnywhere extends Query<StuckAnywhere> {
  constructor(readonly page: PageRequest) {
    super();
  }
}

@QueryHandler(ListStuckAnywhere)
export class ListStuckAnywhereHandler implements IQueryHandler<ListStuckAnywhere> {
  constructor(private readonly directory: StuckRepository) {}

  async execute({ page }: ListStuckAnywhere): Promise<StuckAnywhere> {
    const unowned = page.after === undefined ? await this.directory.unowned() : [];
    return { ...(await this.directory.list(page)), unowned };
  }
}
