import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { asStaff } from '../../domain/access/staff-actor';
import { AuditLog } from '../../database/audit-log';
import type { Invocation } from '../../platform/http/invocation';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { QuotaNames } from '../quota/quota-names';
import { TenantRepository, type NewTenant } from '../access/tenant.repository';

export class CreateTenant extends Command<{ readonly id: string }> {
  constructor(
    /** The command runs in the platform tenant. */
    readonly invocation: Invocation,
    readonly tenant: NewTenant,
  ) {
    super();
  }
}

@CommandHandler(CreateTenant)
export class CreateTenantHandler implements ICommandHandler<CreateTenant> {
  constructor(
    private readonly tenants: TenantRepository,
    private readonly quotaNames: QuotaNames,
    private readonly work: TenantUnitOfWork,
    private readonly audit: AuditLog,
  ) {}

  async execute({ invocation, tenant }: CreateTenant): Promise<{ readonly id: string }> {
    const { name, labels, quota } = tenant;
    await this.quotaNames.check(quota ?? {});
    const { id } = await this.tenants.create(tenant);
    const detail = { ...(labels && { labels }), ...(quota && { quota }) };
    // Audit the creation in both the platform's log and the new tenant's.
    for (const tenantId of [invocation.tenantId, id]) {
      const by = tenantId === id ? { ...invocation, actor: asStaff(invocation.actor) } : invocation;
      await this.work.run(tenantId, (tx) =>
        this.audit.allowed(tx, by, 'tenant.create', `tenant/${name}`, detail),
      );
    }
    return { id };
  }
}
