import { Query } from '@nestjs/cqrs';
import type { RoleBindingRow } from '../role-binding.repository';

export class ListRoleBindings extends Query<readonly RoleBindingRow[]> {
  constructor(readonly tenantId: string) {
    super();
  }
}
