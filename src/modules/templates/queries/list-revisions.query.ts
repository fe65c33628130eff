import { Query } from '@nestjs/cqrs';
import type { ClusterRevision } from '../cluster-revision.repository';

/** Lists a cluster's earlier specs, newest first. */
export class ListRevisions extends Query<readonly ClusterRevision[]> {
  constructor(
    readonly tenantId: string,
    readonly cluster: string,
  ) {
    super();
  }
}
