import { QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { Page } from '../../../platform/http/paging';
import { ClusterRepository, type ClusterRow } from '../../clusters/cluster.repository';
import { existing } from '../../clusters/existing-cluster';
import { TenantUnitOfWork } from '../../tenancy/tenant-unit-of-work';
import { StuckRepository } from '../stuck.repository';
import { ListStuck, ListStuckAnywhere, type StuckAnywhere } from './stuck.query';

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

@QueryHandler(ListStuckAnywhere)
export class ListStuckAnywhereHandler implements IQueryHandler<ListStuckAnywhere> {
  constructor(private readonly directory: StuckRepository) {}

  async execute({ page }: ListStuckAnywhere): Promise<StuckAnywhere> {
    const unowned = page.after === undefined ? await this.directory.unowned() : [];
    return { ...(await this.directory.list(page)), unowned };
  }
}
