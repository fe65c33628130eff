import { Query, QueryBus, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { AuditLog } from '../../database/audit-log';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { isPlatformRole } from '../../domain/access/roles';
import type { Invocation } from '../../platform/http/invocation';
import type { ClusterRow, ReplacementRow } from '../clusters/cluster-rows';
import { ClusterRepository } from '../clusters/cluster.repository';
import { admitToCluster, type Caller } from '../clusters/machines/admit-to-machine';
import { ClusterMachineRepository } from '../clusters/machines/cluster-machine.repository';
import { findCluster } from '../clusters/queries/clusters.query';
import { GetMaintenance, type ClusterMaintenance } from '../maintenance/get-maintenance.query';

export interface ExplainedCluster {
  readonly row: ClusterRow;
  /** Machine replacements, newest first. */
  readonly replacements: readonly ReplacementRow[];
  readonly maintenance: ClusterMaintenance;
}

export class ExplainCluster extends Query<ExplainedCluster> {
  constructor(
    readonly invocation: Invocation,
    readonly caller: Caller,
    readonly name: string,
  ) {
    super();
  }
}

@QueryHandler(ExplainCluster)
export class ExplainClusterHandler implements IQueryHandler<ExplainCluster> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly machines: ClusterMachineRepository,
    private readonly audit: AuditLog,
    private readonly queries: QueryBus,
  ) {}

  async execute({ invocation, caller, name }: ExplainCluster): Promise<ExplainedCluster> {
    const { tenantId } = invocation;
    if (isPlatformRole(caller.role)) {
      await this.work.run(tenantId, async (tx) => {
        admitToCluster(
          caller,
          { resource: 'cluster', verb: 'explain' },
          await findCluster(this.clusters, tx, name),
        );
        await this.audit.allowed(tx, invocation, 'cluster.explain', `cluster/${name}`);
      });
    }
    const maintenance = await this.queries.execute(new GetMaintenance(tenantId, name));
    return this.work.run(tenantId, async (tx) => ({
      row: await this.clusters.withCurrentVerdict(tx, maintenance.cluster),
      replacements: await this.machines.lastReplacements(tx, maintenance.cluster.id),
      maintenance,
    }));
  }
}
