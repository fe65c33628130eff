import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { awaitsReconcile } from '../../domain/operations/halted-changes';
import type { ClusterOverview } from '../clusters/cluster-rows';
import { isHalted, withoutHalts } from '../clusters/upgrade-run';
import { OperationRepository, TEMPLATE_KINDS } from '../operations/operation.repository';

const NEWEST = { size: 1, after: undefined } as const;

/** The stored conditions keep a halt from its retry until the next reconcile. This gives the cluster without it. */
export class ApplyPendingRetry extends Query<ClusterOverview> {
  constructor(
    readonly tenantId: string,
    readonly cluster: ClusterOverview,
  ) {
    super();
  }
}

@QueryHandler(ApplyPendingRetry)
export class ApplyPendingRetryHandler implements IQueryHandler<ApplyPendingRetry> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly operations: OperationRepository,
  ) {}

  async execute({ tenantId, cluster }: ApplyPendingRetry): Promise<ClusterOverview> {
    // A sync has an operation too, but need not end the halt.
    if (!isHalted(cluster) || cluster.observedGeneration < cluster.generation) {
      return cluster;
    }
    const { items } = await this.work.run(tenantId, (tx) =>
      this.operations.list(tx, { clusterId: cluster.id, kinds: TEMPLATE_KINDS }, NEWEST),
    );
    return awaitsReconcile(items[0]) ? withoutHalts(cluster) : cluster;
  }
}
