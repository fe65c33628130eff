import { Injectable } from '@nestjs/common';
import { Outbox, type OutboxEntry } from '../../database/outbox';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import { isSameRole } from '../../domain/access/change-role';
import { chooseGrant, endOfLogin } from '../../domain/access/choose-binding';
import { newId } from '../../platform/ids';
import { LoginRepository, type LiveLogin, type LoginChange } from './login.repository';
import { RoleBindingRepository } from './role-binding.repository';

/** Keeps logins in line with the role bindings that they rest on. The transaction must hold `lockAccess`. */
@Injectable()
export class LoginRoles {
  constructor(
    private readonly logins: LoginRepository,
    private readonly bindings: RoleBindingRepository,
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
    const ending: string[] = [];
    const changes: LoginChange[] = [];
    for (const login of logins) {
      const own = inForce.filter(({ id }) => login.bindingIds.includes(id));
      const grant = chooseGrant(own, limitOf(login));
      if (grant === undefined) {
        ending.push(login.id);
        continue;
      }
      const { role, clusters, preview = false } = grant;
      const expiresAt = endOfLogin(grant, login.expiresAt);
      if (!isSameRole(login, grant) || expiresAt < login.expiresAt) {
        changes.push({ formerId: login.id, id: newId(), role, clusters, expiresAt, preview });
      }
    }
    // A group may have thousands of logins, so the number of statements must not depend on them.
    await this.logins.end(tx, ending, at);
    await this.logins.setRoles(tx, changes, at);
    await this.outbox.appendAll(tx, [
      ...ending.map((objectId): OutboxEntry => ({ kind: 'Token', objectId, change: 'updated' })),
      ...changes.flatMap(({ formerId, id }): OutboxEntry[] => [
        { kind: 'Token', objectId: formerId, change: 'deleted' },
        { kind: 'Token', objectId: id, change: 'created' },
      ]),
    ]);
    return ending.length + changes.length;
  }
}

/** The cluster to which the user limited the login. Where that is not recorded, any login with one cluster may be limited. */
function limitOf({ isLimited, clusters }: LiveLogin): string | undefined {
  return isLimited !== false && clusters?.length === 1 ? clusters[0]?.name : undefined;
}
