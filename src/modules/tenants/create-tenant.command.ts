import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { asStaff } from '../../domain/access/staff-actor';
import { AuditLog } from '../../database/audit-log';
import type { Invocation } from '../../platform/http/invocation';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { QuotaNames } from '../quota/quota-names';
import { TenantRepository, type NewTenant } from '../access/tenant.repository';
import { newId } from '../../platform/ids';
import type { RoleBindingRequest } from '../identity/role-bindings.command';
import { auditedRole } from '../tenancy/role-changes';
import { FirstMembers } from './first-members';

export class CreateTenant extends Command<{ readonly id: string }> {
  constructor(
    /** The command runs in the platform tenant. */
    readonly invocation: Invocation,
    readonly tenant: NewTenant,
    readonly members: readonly RoleBindingRequest[] = [],
  ) {
    super();
  }
}

@CommandHandler(CreateTenant)
export class CreateTenantHandler implements ICommandHandler<CreateTenant> {
  constructor(
    private readonly tenants: TenantRepository,
    private readonly quotaNames: QuotaNames,
    private readonly firstMembers: FirstMembers,
    private readonly work: TenantUnitOfWork,
    private readonly audit: AuditLog,
  ) {}

  async execute({ invocation, tenant, members }: CreateTenant): Promise<{ readonly id: string }> {
    const { name, labels, quota } = tenant;
    await this.quotaNames.check(quota ?? {});
    const id = newId();
    const staff = { ...invocation, actor: asStaff(invocation.actor) };
    const bindings = await this.firstMembers.admit(id, members, staff.actor);
    await this.tenants.create(tenant, { id, bindings });
    const granted = bindings.map((one) => ({ group: `${one.issuer}:${one.group}`, ...auditedRole(one) }));
    const detail = {
      ...(labels && { labels }),
      ...(quota && { quota }),
      ...(granted.length > 0 && { members: granted }),
    };
    await this.work.run(id, async (tx) => {
      await this.audit.allowed(tx, staff, 'tenant.create', `tenant/${name}`, detail);
      for (const [at, binding] of bindings.entries()) {
        await this.audit.allowed(tx, staff, 'role-binding.create', `role-binding/${binding.id}`, granted[at]);
      }
    });
    return { id };
  }
}
