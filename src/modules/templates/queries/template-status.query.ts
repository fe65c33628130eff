import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { withActualProtection } from '../../../domain/clusters/deletion-protection';
import { diffClusterSpec } from '../../../domain/clusters/diff-cluster-spec';
import type { ClusterRow } from '../../clusters/cluster-rows';
import { ClusterRepository } from '../../clusters/cluster.repository';
import { OperationRepository, type OperationRow } from '../../operations/operation.repository';
import { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import { HaltCheck, type Halt } from '../halt-check';
import { TemplateCompiler, type TemplateSource } from '../ports/template-compiler';

export interface TemplateStatus {
  readonly name: string;
  readonly cluster: ClusterRow | undefined;
  /** Whether the cluster's spec matches the template. */
  readonly inSync: boolean;
  readonly operation: OperationRow | undefined;
  readonly halts: readonly Halt[];
}

export class GetTemplateStatus extends Query<TemplateStatus> {
  constructor(
    readonly tenantId: string,
    readonly source: TemplateSource,
  ) {
    super();
  }
}

@QueryHandler(GetTemplateStatus)
export class GetTemplateStatusHandler implements IQueryHandler<GetTemplateStatus> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly compiler: TemplateCompiler,
    private readonly clusters: ClusterRepository,
    private readonly operations: OperationRepository,
    private readonly halts: HaltCheck,
  ) {}

  async execute({ tenantId, source }: GetTemplateStatus): Promise<TemplateStatus> {
    const { spec } = await this.compiler.compile(tenantId, source);
    return this.work.run(tenantId, async (tx) => {
      const found = await this.clusters.find(tx, spec.name);
      const cluster = found && (await this.clusters.withCurrentVerdict(tx, found));
      const { items } = await this.operations.list(tx, { cluster: spec.name }, { size: 1, after: undefined });
      const inSync =
        cluster !== undefined && diffClusterSpec(withActualProtection(cluster), spec).length === 0;
      const halts = await this.halts.list(tx, cluster);
      return { name: spec.name, cluster, inSync, operation: items[0], halts };
    });
  }
}
