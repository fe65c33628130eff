import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { markDeletedClusters } from '../../database/deleted-clusters';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { existingRoleBinding } from './existing-role-binding';
import { memberOf, type Member } from './member';
import { RoleBindingRepository } from './role-binding.repository';

export class ListRoleBindings extends Query<readonly Member[]> {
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

  execute({ tenantId }: ListRoleBindings): Promise<readonly Member[]> {
    return this.work.run(tenantId, async (tx) => markDeletedClusters(tx, await this.bindings.list(tx)));
  }
}

export class GetRoleBinding extends Query<Member> {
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

  execute({ tenantId, id }: GetRoleBinding): Promise<Member> {
    return this.work.run(tenantId, async (tx) =>
      memberOf(tx, await existingRoleBinding(this.bindings, tx, id)),
    );
  }
}
