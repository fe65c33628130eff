import { DomainError } from '../../domain/shared/errors';
import { isUuid } from '../../platform/http/names';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import type { RoleBindingRepository, RoleBindingRow } from './role-binding.repository';

export async function existingRoleBinding(
  bindings: RoleBindingRepository,
  tx: TenantTx,
  id: string,
): Promise<RoleBindingRow> {
  const found = isUuid(id) ? await bindings.find(tx, id) : undefined;
  if (found === undefined) {
    throw new DomainError('not-found', 'ROLE_BINDING_NOT_FOUND', `there is no role binding ${id}`);
  }
  return found;
}
