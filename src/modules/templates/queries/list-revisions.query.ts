import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { ClusterRepository } from '../../clusters/cluster.repository';
import { existing } from '../../clusters/existing-cluster';
import { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import { ClusterRevisionRepository, type ClusterRevision } from '../cluster-revision.repository';

/** Lists a cluster's earlier specs, newest first. */
export class ListRevisions extends Query<readonly ClusterRevision[]> {
  constructor(
    readonly tenantId: string,
    readonly cluster: string,
  ) {
    super();
  }
}

@QueryHandler(ListRevisions)
export class ListRevisionsHandler implements IQueryHandler<ListRevisions> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly revisions: ClusterRevisionRepository,
  ) {}

  execute({ tenantId, cluster: name }: ListRevisions): Promise<readonly ClusterRevision[]> {
    return this.work.run(tenantId, async (tx) => {
      const { id } = existing(await this.clusters.find(tx, name), name);
      return this.revisions.list(tx, id);
    });
  }
}
