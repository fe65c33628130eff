import { Injectable } from '@nestjs/common';
import { lockAccess } from '../../database/access-lock';
import { AuditLog } from '../../database/audit-log';
import { Outbox } from '../../database/outbox';
import { TenantUnitOfWork, type TenantTx } from '../../database/tenant-unit-of-work';
import { loginGroups } from '../../domain/access/kubernetes-identity';
import { subjectOf } from '../../domain/access/person';
import { bindsTo, personalGroup, type SignedInPerson } from '../../domain/access/personal-role';
import { describeBinding } from '../../domain/notifications/role-bound';
import { newId } from '../../platform/ids';
import type { Issuer, Person } from '../access/identity-providers';
import { RoleBindingRepository } from './role-binding.repository';
import { SignInRepository, type OfferedRole } from './sign-in.repository';

export interface Recognized {
  readonly name: string;
  readonly address: string | null;
  /** The groups for Kubernetes, as `issuer:group`. */
  readonly groups: readonly string[];
}

/** Turns a user whom an identity provider has vouched for into a person with a lasting name. */
@Injectable()
export class People {
  constructor(
    private readonly directory: SignInRepository,
    private readonly work: TenantUnitOfWork,
    private readonly bindings: RoleBindingRepository,
    private readonly outbox: Outbox,
    private readonly audit: AuditLog,
  ) {}

  /** Binds the person's unbound roles in every tenant, so that none is left for a later holder of their address. */
  async recognize(issuer: Issuer, claims: Person, offered: readonly OfferedRole[]): Promise<Recognized> {
    const person = await this.directory.record(claims);
    const { name, address } = person;
    for (const role of offered) {
      if (bindsTo(role, issuer, person)) {
        await this.work.run(role.tenantId, (tx) => this.bind(tx, role.id, person));
      } else if (role.subject === subjectOf(issuer.name, name) && role.address !== address) {
        await this.work.run(role.tenantId, (tx) => this.bindings.setAddress(tx, role.id, address));
      }
    }
    // Otherwise a RoleBinding for such a group would pass to the next holder of the address.
    const groups = issuer.groupsAreAddresses === true && address !== null ? [name] : claims.groups;
    return { name, address, groups: loginGroups({ issuer: issuer.name, groups }) };
  }

  private async bind(tx: TenantTx, id: string, { issuer, name, address }: SignedInPerson): Promise<void> {
    await lockAccess(tx);
    const all = await this.bindings.list(tx);
    const role = all.find((one) => one.id === id);
    if (role === undefined || role.subject !== null) {
      return;
    }
    const own = personalGroup(name);
    // A role that was granted to a name keeps it, because commands and Terraform's state refer to it by that name.
    const keepsGroup = role.address === null || all.some((one) => one.issuer === issuer && one.group === own);
    const subject = subjectOf(issuer, name);
    await this.bindings.bind(tx, id, { group: keepsGroup ? role.group : own, subject, address });
    const member = `${issuer}:${role.group}`;
    const objectId = await this.bindings.announceBound(tx, describeBinding(member, role.role, subject));
    await this.outbox.append(tx, { kind: 'Event', objectId, change: 'created' });
    const by = { actor: `user:${subject}`, requestId: newId() };
    const detail = { group: member, role: role.role, address };
    await this.audit.allowed(tx, by, 'role-binding.bind', `role-binding/${id}`, detail);
  }
}
