import { Query } from '@nestjs/cqrs';
import type { OperationRow } from '../../operations/operation.repository';
import type { ClusterRow } from '../../clusters/cluster.repository';
import type { SyncPlan } from '../sync-plan';
import type { SyncPreview } from '../preview-sync';
import type { ChangeTerms, CompiledTemplate, TemplateSource } from '../ports/template-compiler';

/** Runs every check of a template sync without writing anything. */
export class CheckTemplate extends Query<SyncPlan> {
  constructor(
    readonly tenantId: string,
    readonly source: TemplateSource,
  ) {
    super();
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

/** Compiles a template without checking it against the installation or a cluster. */
export class CompileTemplate extends Query<CompiledTemplate> {
  constructor(
    readonly tenantId: string,
    readonly source: TemplateSource,
  ) {
    super();
  }
}
