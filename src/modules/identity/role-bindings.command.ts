import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { lockAccess } from '../../database/access-lock';
import type { TokenMaker } from '../../domain/access/admit-token';
import { hasExpired, isSameGrant } from '../../domain/access/change-role';
import { clusterFlag } from '../../domain/access/cluster-patterns';
import { isAddress } from '../../domain/access/person';
import { admitGrantee, granteeOf, isRoleOf } from '../../domain/access/personal-role';
import { DomainError } from '../../domain/shared/errors';
import { AuditLog } from '../../database/audit-log';
import type { Invocation } from '../../platform/http/invocation';
import { AccessChanges, type Removal } from '../tenancy/access-changes';
import { InviterRepository } from '../tenancy/inviter.repository';
import { auditedRole, RoleChanges, type GrantRequest, type RoleChange } from '../tenancy/role-changes';
import { Outbox } from '../../database/outbox';
import { TenantUnitOfWork, type TenantTx } from '../../database/tenant-unit-of-work';
import { existingRoleBinding } from './existing-role-binding';
import { LoginRoles } from './login-roles';
import { memberOf, type Member } from './member';
import { MemberIssuers, type AdmittedMember } from './member-issuers';
import { RoleBindingRepository, type RoleBindingRow } from './role-binding.repository';

export interface RoleBindingRequest extends GrantRequest {
  readonly issuer: string;
  readonly group: string;
}

export class CreateRoleBinding extends Command<Member> {
  constructor(
    readonly invocation: Invocation,
    readonly inPlatform: boolean,
    readonly request: RoleBindingRequest,
  ) {
    super();
  }
}

@CommandHandler(CreateRoleBinding)
export class CreateRoleBindingHandler implements ICommandHandler<CreateRoleBinding> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly bindings: RoleBindingRepository,
    private readonly roles: RoleChanges,
    private readonly issuers: MemberIssuers,
    private readonly audit: AuditLog,
  ) {}

  async execute({ invocation, inPlatform, request }: CreateRoleBinding): Promise<Member> {
    const { issuer, group, role } = request;
    const { issuer: found, person } = this.issuers.admit(inPlatform ? 'platform' : 'tenants', request);
    const maker = inPlatform ? 'platform' : 'tenant';
    const grantee = granteeOf({ group, personal: person !== undefined }, found);
    return this.work.run(invocation.tenantId, async (tx) => {
      await lockAccess(tx);
      const { clusters, expiresAt, preview = false } = await this.roles.grant(tx, maker, 'member', request);
      if (grantee !== undefined) {
        admitGrantee(issuer, grantee, await this.bindings.knownPeople(tx, issuer));
      }
      await this.refuseSecondRole(tx, found, request, grantee);
      const created = await this.bindings.create(tx, {
        issuer,
        group,
        personal: person !== undefined,
        subject: null,
        address: person !== undefined && isAddress(person) ? person : null,
        role,
        clusters,
        expiresAt,
        preview,
        createdBy: invocation.actor,
        createdAt: new Date(),
      });
      await this.audit.allowed(tx, invocation, 'role-binding.create', `role-binding/${created.id}`, {
        group: `${issuer}:${group}`,
        role,
        ...(clusters && { clusters: clusters.map(({ name }) => name) }),
        ...(expiresAt && { expiresAt: expiresAt.toISOString() }),
        ...(preview && { preview }),
      });
      return memberOf(tx, created);
    });
  }

  /** Removes a role that has ended. Throws ROLE_BINDING_EXISTS, with the command that has the effect that the request asks for. */
  private async refuseSecondRole(
    tx: TenantTx,
    issuer: AdmittedMember['issuer'],
    request: RoleBindingRequest,
    grantee: string | undefined,
  ): Promise<void> {
    const { group, role } = request;
    const existing = (await this.bindings.list(tx))
      .filter((one) => one.issuer === issuer.name)
      .find((one) => one.group === group || (grantee !== undefined && isRoleOf(one, issuer, grantee)));
    if (existing === undefined) {
      return;
    }
    if (hasExpired(existing, new Date())) {
      return this.bindings.remove(tx, existing.id);
    }
    const member = `${issuer.name}:${existing.group}`;
    const refusal = (reason: string, help: string): DomainError =>
      new DomainError('already-exists', 'ROLE_BINDING_EXISTS', `${member} already has a role${reason}`, {
        help,
      });
    if (grantee !== undefined && granteeOf(existing, issuer) === undefined) {
      throw refusal(' as a group of that name', `Remove it first: quorate member remove ${member}`);
    }
    const { deletedClusters: deleted } = await memberOf(tx, existing);
    const newHolder =
      existing.subject === null ? '' : 'For another person with this address, create an invitation. ';
    throw refusal(
      deleted.length === 0 ? '' : ` on ${deleted.join(', ')}, which was deleted`,
      `${newHolder}To change the role: quorate member set-role ${member} ${role} ${flagsFor(request, existing)}`,
    );
  }
}

function flagsFor({ clusters, ttlSeconds }: GrantRequest, { expiresAt }: RoleBindingRow): string {
  const scope = clusters === undefined ? '--all-clusters' : clusterFlag(clusters);
  if (ttlSeconds !== undefined) {
    return `${scope} --ttl ${ttlSeconds}s`;
  }
  return expiresAt === null ? scope : `${scope} --no-ttl`;
}

/** The change carries over to the logins that rest on the binding. */
export class UpdateRoleBinding extends Command<Member> {
  constructor(
    readonly invocation: Invocation,
    readonly maker: TokenMaker,
    readonly id: string,
    readonly change: RoleChange,
  ) {
    super();
  }
}

@CommandHandler(UpdateRoleBinding)
export class UpdateRoleBindingHandler implements ICommandHandler<UpdateRoleBinding> {
  constructor(
    private readonly changes: AccessChanges,
    private readonly bindings: RoleBindingRepository,
    private readonly roles: RoleChanges,
    private readonly logins: LoginRoles,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, maker, id, change }: UpdateRoleBinding): Promise<Member> {
    return this.changes.run(invocation, async (tx) => {
      const former = await existingRoleBinding(this.bindings, tx, id);
      const wanted = await this.roles.resolve(tx, maker, 'member', former, change);
      if (isSameGrant(former, wanted)) {
        return memberOf(tx, former);
      }
      const now = new Date();
      const row = await this.bindings.setRole(tx, id, wanted, now);
      await this.roles.refuseLastAdmin(tx, former, row);
      const logins = await this.logins.carryOver(tx, id, now);
      await this.audit.allowed(tx, invocation, 'role-binding.update', `role-binding/${id}`, {
        group: `${row.issuer}:${row.group}`,
        ...auditedRole(row),
        former: auditedRole(former),
        logins,
      });
      return memberOf(tx, row);
    });
  }
}

export class DeleteRoleBinding extends Command<Removal> {
  constructor(
    readonly invocation: Invocation,
    readonly id: string,
    readonly keepsAdmin: boolean,
  ) {
    super();
  }
}

@CommandHandler(DeleteRoleBinding)
export class DeleteRoleBindingHandler implements ICommandHandler<DeleteRoleBinding> {
  constructor(
    private readonly changes: AccessChanges,
    private readonly bindings: RoleBindingRepository,
    private readonly inviters: InviterRepository,
    private readonly outbox: Outbox,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, id, keepsAdmin }: DeleteRoleBinding): Promise<Removal> {
    return this.changes.remove(invocation, keepsAdmin, async (tx) => {
      const found = await existingRoleBinding(this.bindings, tx, id);
      await this.bindings.remove(tx, id);
      const ended = await this.bindings.endLogins(tx, id, new Date());
      await this.outbox.appendAll(
        tx,
        ended.map((objectId) => ({ kind: 'Token', objectId, change: 'updated' })),
      );
      await this.audit.allowed(tx, invocation, 'role-binding.delete', `role-binding/${id}`, {
        group: `${found.issuer}:${found.group}`,
        role: found.role,
        logins: ended.length,
      });
      const subject = found.subject ?? null;
      return subject === null ? this.inviters.formerMembers(tx, id) : [`user:${subject}`];
    });
  }
}
