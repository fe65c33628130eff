import { markDeletedClusters, type DeletedClusters } from '../../database/deleted-clusters';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import type { RoleBindingRow } from './role-binding.repository';

/** A role binding as it is shown. */
export type Member = RoleBindingRow & DeletedClusters;

export async function memberOf(tx: TenantTx, row: RoleBindingRow): Promise<Member> {
  const [member] = await markDeletedClusters(tx, [row]);
  return member as Member;
}
