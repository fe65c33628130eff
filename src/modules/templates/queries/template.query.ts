import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { withActualProtection } from '../../../domain/clusters/deletion-protection';
import { diffClusterSpec } from '../../../domain/clusters/diff-cluster-spec';
import { warnOfLockout } from '../../../domain/network/authorized-networks';
import { DomainError } from '../../../domain/shared/errors';
import type { ClusterRow } from '../../clusters/cluster-rows';
import { ClusterRepository } from '../../clusters/cluster.repository';
import { OperationRepository, type OperationRow } from '../../operations/operation.repository';
import { StandbyClaims } from '../../standbys/standby-claims';
import { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import { GatewayPortRepository } from '../gateway-port.repository';
import { SyncPlanner } from '../plan-sync';
import {
  TemplateCompiler,
  type ChangeTerms,
  type CompiledTemplate,
  type TemplateSource,
} from '../ports/template-compiler';
import { previewSync, type SyncPreview } from '../preview-sync';
import { RestoreAdmission } from '../restore-admission';
import type { SyncPlan } from '../sync-plan';

/** Runs every check of a template sync without writing anything. */
export class CheckTemplate extends Query<SyncPlan> {
  constructor(
    readonly tenantId: string,
    readonly source: TemplateSource,
  ) {
    super();
  }
}

@QueryHandler(CheckTemplate)
export class CheckTemplateHandler implements IQueryHandler<CheckTemplate> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly planner: SyncPlanner,
  ) {}

  async execute({ tenantId, source }: CheckTemplate): Promise<SyncPlan> {
    const compiled = await this.planner.review(tenantId, source);
    const options = { lock: false, allowDowngrade: false, allowUnprotected: false };
    return this.work.run(tenantId, (tx) => this.planner.plan(tx, compiled, options));
  }
}

/** Previews a sync's effect on the machines, even if the sync would be refused. */
export class PreviewTemplate extends Query<SyncPreview> {
  constructor(
    readonly tenantId: string,
    readonly source: TemplateSource,
    readonly terms: ChangeTerms,
    /** The IP address from which the preview is requested. */
    readonly caller?: string,
  ) {
    super();
  }
}

@QueryHandler(PreviewTemplate)
export class PreviewTemplateHandler implements IQueryHandler<PreviewTemplate> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly planner: SyncPlanner,
    private readonly clusters: ClusterRepository,
    private readonly standbys: StandbyClaims,
    private readonly gateway: GatewayPortRepository,
    private readonly restores: RestoreAdmission,
  ) {}

  async execute({ tenantId, source, terms, caller }: PreviewTemplate): Promise<SyncPreview> {
    const compiled = await this.planner.review(tenantId, source, true);
    const [before, after] = [compiled.existing?.spec, compiled.spec].map(
      (spec) => spec?.features.authorizedNetworks,
    );
    const admitted = after && compiled.existing && (await this.gateway.directAddresses(compiled.existing.id));
    const lockout = warnOfLockout(before, after, caller, admitted).map((one) => ({
      ...compiled.locate(one.path),
      ...one,
    }));
    const warned = (plan: SyncPlan): SyncPlan => ({ ...plan, warnings: [...plan.warnings, ...lockout] });
    return this.work.run(tenantId, async (tx) => {
      const machines =
        compiled.existing &&
        (await this.clusters.listMachines(tx, compiled.existing.id, { size: 10_000, after: undefined }));
      const outcome = await this.planner.plan(tx, compiled, { lock: false, ...terms }).then(warned, refusal);
      if (!(outcome instanceof DomainError)) {
        await this.restores.admit(tx, outcome, terms.role);
      }
      const running = (machines?.items ?? []).map((one) => ({
        ...one,
        isChosen: source.removeFirst?.includes(one.name) === true,
      }));
      return this.standbys.explain(previewSync(compiled, outcome, running));
    });
  }
}

/** Returns an error that lists template problems, for the preview to show. Any other error is rethrown. */
function refusal(error: unknown): DomainError {
  if (error instanceof DomainError && error.violations.length > 0) {
    return error;
  }
  throw error;
}

export interface TemplateStatus {
  readonly name: string;
  readonly cluster: ClusterRow | undefined;
  /** Whether the cluster's spec matches the template. */
  readonly inSync: boolean;
  readonly operation: OperationRow | undefined;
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
  ) {}

  async execute({ tenantId, source }: GetTemplateStatus): Promise<TemplateStatus> {
    const { spec } = await this.compiler.compile(tenantId, source);
    return this.work.run(tenantId, async (tx) => {
      const found = await this.clusters.find(tx, spec.name);
      const cluster = found && (await this.clusters.withCurrentVerdict(tx, found));
      const { items } = await this.operations.list(tx, { cluster: spec.name }, { size: 1, after: undefined });
      const inSync =
        cluster !== undefined && diffClusterSpec(withActualProtection(cluster), spec).length === 0;
      return { name: spec.name, cluster, inSync, operation: items[0] };
    });
  }
}

/** Compiles a template without checking it against the installation or a cluster. */
export class CompileTemplate extends Query<CompiledTemplate> {
  constructor(
    readonly tenantId: string,
    readonly source: TemplateSource,
  ) {
    super();
  }
}

@QueryHandler(CompileTemplate)
export class CompileTemplateHandler implements IQueryHandler<CompileTemplate> {
  constructor(private readonly compiler: TemplateCompiler) {}

  execute({ tenantId, source }: CompileTemplate): Promise<CompiledTemplate> {
    return this.compiler.compile(tenantId, source);
  }
}
