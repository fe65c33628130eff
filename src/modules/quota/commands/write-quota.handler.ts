import { CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { AuditLog } from '../../tenancy/audit-log';
import { TenantUnitOfWork } from '../../tenancy/tenant-unit-of-work';
import { QuotaRepository } from '../quota.repository';
import { WriteQuota } from './write-quota.command';

@CommandHandler(WriteQuota)
export class WriteQuotaHandler implements ICommandHandler<WriteQuota> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly quotas: QuotaRepository,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, limits }: WriteQuota): Promise<void> {
    return this.work.run(invocation.tenantId, async (tx) => {
      await this.quotas.write(tx, limits);
      const entry = { action: 'quota.write', object: 'quota', outcome: 'allowed' } as const;
      await this.audit.append(tx, { ...invocation, ...entry, detail: { ...limits } });
    });
  }
}
