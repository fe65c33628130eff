import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { DomainError } from '../../domain/shared/errors';
import { OfferedClassRepository } from '../offered-classes/offered-class.repository';
import { AuditLog } from '../../database/audit-log';
import type { Invocation } from '../tenancy/invocation';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { QuotaRepository, type QuotaLimits } from './quota.repository';

export class WriteQuota extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly limits: QuotaLimits,
  ) {
    super();
  }
}

@CommandHandler(WriteQuota)
export class WriteQuotaHandler implements ICommandHandler<WriteQuota> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly quotas: QuotaRepository,
    private readonly audit: AuditLog,
    private readonly offered: OfferedClassRepository,
  ) {}

  async execute({ invocation, limits }: WriteQuota): Promise<void> {
    const offered = new Set((await this.offered.list()).map(({ name }) => name));
    const unknown = Object.keys(limits.classes ?? {}).find((name) => !offered.has(name));
    if (unknown !== undefined) {
      throw new DomainError('not-found', 'MACHINE_CLASS_NOT_FOUND', `there is no offered class ${unknown}`, {
        help: 'quorate offered-class list shows them.',
      });
    }
    return this.work.run(invocation.tenantId, async (tx) => {
      await this.quotas.write(tx, limits);
      await this.audit.allowed(tx, invocation, 'quota.write', 'quota', { ...limits });
    });
  }
}
