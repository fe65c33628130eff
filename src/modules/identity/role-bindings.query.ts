import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { existingRoleBinding } from './existing-role-binding';
import { RoleBindingRepository, type RoleBindingRow } from './role-binding.repository';

export class ListRoleBindings extends Query<readonly RoleBindingRow[]> {
  constructor(readonly tenantId: string) {
    super();
  }
}

@QueryHandler(ListRoleBindings)
export class ListRoleBindingsHandler implements IQueryHandler<ListRoleBindings> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly bindings: RoleBindingRepository,
  ) {}

  execute({ tenantId }: ListRoleBindings): Promise<readonly RoleBindingRow[]> {
    return this.work.run(tenantId, (tx) => this.bindings.list(tx));
  }
}

export class GetRoleBinding extends Query<RoleBindingRow> {
  constructor(
    readonly tenantId: string,
    readonly id: string,
  ) {
    super();
  }
}

@QueryHandler(GetRoleBinding)
export class GetRoleBindingHandler implements IQueryHandler<GetRoleBinding> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly bindings: RoleBindingRepository,
  ) {}

  execute({ tenantId, id }: GetRoleBinding): Promise<RoleBindingRow> {
    return this.work.run(tenantId, (tx) => existingRoleBinding(this.bindings, tx, id));
  }
}
