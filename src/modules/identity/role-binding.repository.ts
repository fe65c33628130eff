import type { Binding } from '../../domain/access/choose-binding';
import type { TenantTx } from '../tenancy/tenant-unit-of-work';

export interface RoleBindingRow extends Binding {
  readonly id: string;
  readonly createdBy: string;
  readonly createdAt: Date;
}

export interface BindingInForce extends Binding {
  readonly id: string;
}

export abstract class RoleBindingRepository {
  /** Not paginated: a tenant has at most a few hundred bindings. */
  abstract list(tx: TenantTx): Promise<readonly RoleBindingRow[]>;
  abstract find(tx: TenantTx, id: string): Promise<RoleBindingRow | undefined>;
  /** Returns the bindings that still exist, with their existing clusters, and locks them against removal. */
  abstract inForce(tx: TenantTx, ids: readonly string[]): Promise<readonly BindingInForce[]>;
  /** Throws ROLE_BINDING_EXISTS for a duplicate binding. */
  abstract create(tx: TenantTx, binding: Omit<RoleBindingRow, 'id'>): Promise<RoleBindingRow>;
  /** Ends the logins that depend on the binding, and returns their token IDs. */
  abstract remove(tx: TenantTx, id: string, at: Date): Promise<readonly string[]>;
}
