import { Query } from '@nestjs/cqrs';
import type { ClusterOrder } from '../create-cluster.schemas';
import type { TemplateSource } from '../ports/template-compiler';

/** Writes the template of a new cluster, with this installation's defaults. Throws CLUSTER_NAME_TAKEN. */
export class DraftTemplate extends Query<TemplateSource> {
  constructor(
    readonly tenantId: string,
    readonly order: ClusterOrder,
  ) {
    super();
  }
}
