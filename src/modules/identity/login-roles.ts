import { Injectable } from '@nestjs/common';
import { Outbox } from '../../database/outbox';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import { isSameGrant } from '../../domain/access/change-role';
import { chooseGrant } from '../../domain/access/choose-binding';
import { TokenRepository } from '../tenancy/token.repository';
import { LoginRepository, type LiveLogin } from './login.repository';
import { RoleBindingRepository } from './role-binding.repository';

/** Keeps logins in line with the role bindings that they rest on. The transaction must hold `lockAccess`. */
@Injectable()
export class LoginRoles {
  constructor(
    private readonly logins: LoginRepository,
    private readonly bindings: RoleBindingRepository,
    private readonly tokens: TokenRepository,
    private readonly outbox: Outbox,
  ) {}

  /**
   * Gives the logins of a changed binding what their bindings now grant, and ends those with nothing left. A changed login
   * keeps its secret and its browser sessions, and its new ID ends whatever else it has opened.
   * @returns the number of logins that changed or ended
   */
  async carryOver(tx: TenantTx, bindingId: string, at: Date): Promise<number> {
    const logins = await this.logins.restingOn(tx, bindingId, at);
    const inForce = await this.bindings.inForce(tx, [...new Set(logins.flatMap((one) => one.bindingIds))]);
    let count = 0;
    for (const login of logins) {
      const own = inForce.filter(({ id }) => login.bindingIds.includes(id));
      const grant = chooseGrant(own, limitOf(login));
      if (grant === undefined) {
        await this.tokens.revoke(tx, login.name, at);
        await this.outbox.append(tx, { kind: 'Token', objectId: login.id, change: 'updated' });
      } else if (isSameGrant(login, grant)) {
        continue;
      } else {
        const { id } = await this.tokens.setRole(tx, login.id, grant);
        await this.logins.moveBrowserSessions(tx, login.id, id);
        await this.outbox.append(tx, { kind: 'Token', objectId: login.id, change: 'deleted' });
        await this.outbox.append(tx, { kind: 'Token', objectId: id, change: 'created' });
      }
      count += 1;
    }
    return count;
  }
}

/** The cluster to which the user limited the login. Where that is not recorded, any login with one cluster may be limited. */
function limitOf({ isLimited, clusters }: LiveLogin): string | undefined {
  return isLimited !== false && clusters?.length === 1 ? clusters[0]?.name : undefined;
}
