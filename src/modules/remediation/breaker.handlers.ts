import { CommandHandler, QueryHandler, type ICommandHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { Breaker } from '../../domain/fleet/remediation-breaker';
import { AuditLog } from '../tenancy/audit-log';
import { TenantUnitOfWork } from '../tenancy/tenant-unit-of-work';
import { ListBreakers, ReleaseBreakers } from './breaker.commands';
import { BreakerRepository } from './breaker.repository';

@QueryHandler(ListBreakers)
export class ListBreakersHandler implements IQueryHandler<ListBreakers> {
  constructor(private readonly breakers: BreakerRepository) {}

  execute(): Promise<readonly Breaker[]> {
    return this.breakers.listOpen();
  }
}

@CommandHandler(ReleaseBreakers)
export class ReleaseBreakersHandler implements ICommandHandler<ReleaseBreakers> {
  constructor(
    private readonly breakers: BreakerRepository,
    private readonly work: TenantUnitOfWork,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, reason, id }: ReleaseBreakers): Promise<readonly Breaker[]> {
    return this.work.run(invocation.tenantId, async (tx) => {
      const released = await this.breakers.release(tx, id, new Date());
      if (released.length > 0) {
        const detail = { reason, scopes: released.map(({ scope }) => scope) };
        await this.audit.append(tx, {
          ...invocation,
          action: 'remediation-breaker.release',
          object: 'platform',
          outcome: 'allowed',
          detail,
        });
      }
      return released;
    });
  }
}
