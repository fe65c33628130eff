import { Query } from '@nestjs/cqrs';
import type { RoleBindingRow } from '../role-binding.repository';

export class ListRoleBindings extends Query<readonly RoleBindingRow[]> {
  constructor(readonly tenantId: string) {
    super();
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
