import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import { SyncPlanner } from '../plan-sync';
import type { TemplateSource } from '../ports/template-compiler';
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
    const options = { lock: false, allowUnprotected: false };
    return this.work.run(tenantId, (tx) => this.planner.plan(tx, compiled, options));
  }
}
