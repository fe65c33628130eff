import type { Identity } from '../../domain/access/choose-binding';
import type { Realm } from './identity-providers';
import type { BindingInForce } from './role-binding.repository';

export interface OfferedRole extends BindingInForce {
  readonly tenantId: string;
  readonly tenantName: string;
}

/** What the groups of a person were given, in all tenants of one realm: asked before it is known which one they enter. */
export abstract class SignInRepository {
  abstract offered(identity: Identity, realm: Realm): Promise<readonly OfferedRole[]>;
}
