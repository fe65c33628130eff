import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { Page, PageRequest } from '../../platform/http/paging';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { AuditTrail, type AuditFilter, type AuditReader } from './audit-trail';
import { nameIds, type NamedAuditRow } from './name-ids';

export class ListAudit extends Query<Page<NamedAuditRow>> {
  constructor(
    readonly tenantId: string,
    readonly filter: AuditFilter,
    readonly page: PageRequest,
    readonly reader: AuditReader,
  ) {
    super();
  }
}

@QueryHandler(ListAudit)
export class ListAuditHandler implements IQueryHandler<ListAudit> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly trail: AuditTrail,
  ) {}

  execute({ tenantId, filter, page, reader }: ListAudit): Promise<Page<NamedAuditRow>> {
    return this.work.run(tenantId, async (tx) => {
      const found = await this.trail.list(tx, filter, page);
      return { ...found, items: await nameIds(this.trail, tx, found.items, reader) };
    });
  }
}
