import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { isUuid } from '../../platform/http/names';
import type { Page, PageRequest } from '../../platform/http/paging';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import {
  isVisibleToStaff,
  operationNotFound,
  OperationRepository,
  type OperationFilter,
  type OperationRow,
} from './operation.repository';

export class ListOperations extends Query<Page<OperationRow>> {
  constructor(
    readonly tenantId: string,
    readonly filter: OperationFilter,
    readonly page: PageRequest,
  ) {
    super();
  }
}

@QueryHandler(ListOperations)
export class ListOperationsHandler implements IQueryHandler<ListOperations> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly operations: OperationRepository,
  ) {}

  execute({ tenantId, filter, page }: ListOperations): Promise<Page<OperationRow>> {
    return this.work.run(tenantId, (tx) => this.operations.list(tx, filter, page));
  }
}

export class GetOperation extends Query<OperationRow> {
  constructor(
    readonly tenantId: string,
    readonly id: string,
    /** The caller is a platform operator, who sees only the operations that operators requested. */
    readonly forStaff: boolean,
  ) {
    super();
  }
}

@QueryHandler(GetOperation)
export class GetOperationHandler implements IQueryHandler<GetOperation> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly operations: OperationRepository,
  ) {}

  async execute({ tenantId, id, forStaff }: GetOperation): Promise<OperationRow> {
    const found = isUuid(id)
      ? await this.work.run(tenantId, (tx) => this.operations.find(tx, id))
      : undefined;
    if (found === undefined || (forStaff && !isVisibleToStaff(found))) {
      throw operationNotFound(id);
    }
    return found;
  }
}
