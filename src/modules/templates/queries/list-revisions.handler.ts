import { QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { TenantUnitOfWork } from '../../tenancy/tenant-unit-of-work';
import { ClusterRevisionRepository, type ClusterRevision } from '../cluster-revision.repository';
import { ClusterRepository } from '../../clusters/cluster.repository';
import { existing } from '../../clusters/existing-cluster';
import { ListRevisions } from './list-revisions.query';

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
