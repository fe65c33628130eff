import type { Identity } from '../../domain/access/choose-binding';
import type { Realm } from './identity-providers';
import type { BindingInForce } from './role-binding.repository';

export interface OfferedRole extends BindingInForce {
  readonly tenantId: string;
  readonly tenantName: string;
}

/** Finds a user's role bindings in all tenants of a realm, before a tenant is chosen. */
export abstract class SignInRepository {
  abstract offered(identity: Identity, realm: Realm): Promise<readonly OfferedRole[]>;
}
