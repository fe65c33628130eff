import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { asStaff } from '../../domain/access/staff-actor';
import { AuditLog } from '../../database/audit-log';
import type { Invocation } from './invocation';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { TenantRepository } from './tenant.repository';

export class CreateTenant extends Command<{ readonly id: string }> {
  constructor(
    /** The command runs in the platform tenant. */
    readonly invocation: Invocation,
    readonly name: string,
    readonly displayName: string,
  ) {
    super();
  }
}

@CommandHandler(CreateTenant)
export class CreateTenantHandler implements ICommandHandler<CreateTenant> {
  constructor(
    private readonly tenants: TenantRepository,
    private readonly work: TenantUnitOfWork,
    private readonly audit: AuditLog,
  ) {}

  async execute({ invocation, name, displayName }: CreateTenant): Promise<{ readonly id: string }> {
    const { id } = await this.tenants.create({ name, displayName });
    // Audit the creation in both the platform's log and the new tenant's.
    for (const tenantId of [invocation.tenantId, id]) {
      const by = tenantId === id ? { ...invocation, actor: asStaff(invocation.actor) } : invocation;
      await this.work.run(tenantId, (tx) => this.audit.allowed(tx, by, 'tenant.create', `tenant/${name}`));
    }
    return { id };
  }
}
