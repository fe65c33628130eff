import { QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { TenantUnitOfWork } from '../../tenancy/tenant-unit-of-work';
import { existingRoleBinding } from '../existing-role-binding';
import { RoleBindingRepository, type RoleBindingRow } from '../role-binding.repository';
import { GetRoleBinding, ListRoleBindings } from './role-bindings.query';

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
