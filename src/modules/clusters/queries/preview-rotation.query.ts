import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import { previewRotation } from '../../../domain/preview/describe-rotation';
import { ClusterRepository } from '../cluster.repository';
import { refuse, refuseCaRotation, refuseRotationOptions } from '../evaluate-cluster-actions';
import { existing } from '../existing-cluster';
import { ClusterInspector } from '../ports/cluster-inspector';
import { TokenSecrets } from '../ports/token-secrets';
import type { RotationOptions } from '../../../domain/planner/model/stored/secrets';
import type { Consequence } from '../../../domain/shared/consequence';

/** Says what a CA rotation would end and keep, with the same checks as the real request. */
export class PreviewRotation extends Query<readonly Consequence[]> {
  constructor(
    readonly tenantId: string,
    readonly cluster: string,
    readonly asked: RotationOptions,
  ) {
    super();
  }
}

@QueryHandler(PreviewRotation)
export class PreviewRotationHandler implements IQueryHandler<PreviewRotation> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly inspector: ClusterInspector,
    private readonly tokenSecrets: TokenSecrets,
  ) {}

  async execute({ tenantId, cluster: name, asked }: PreviewRotation): Promise<readonly Consequence[]> {
    const cluster = existing(await this.work.run(tenantId, (tx) => this.clusters.find(tx, name)), name);
    refuse(refuseCaRotation(cluster));
    const { snapshot } = existing(await this.inspector.inspect(cluster.id), name);
    refuse(refuseRotationOptions(snapshot, asked));
    const tokens = asked.replaceSigningKey === true ? await this.tokenSecrets.list(cluster.id) : undefined;
    return previewRotation(snapshot, asked, tokens);
  }
}
