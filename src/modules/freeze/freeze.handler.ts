import { CommandHandler, QueryHandler, type ICommandHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { Hold } from '../../domain/shared/hold';
import { AuditLog } from '../tenancy/audit-log';
import { TenantUnitOfWork } from '../tenancy/tenant-unit-of-work';
import { FreezeRepository } from './freeze.repository';
import { FreezePlatform, ReadFreeze, UnfreezePlatform } from './freeze.command';

const AUDITED = { object: 'platform', outcome: 'allowed' } as const;

@QueryHandler(ReadFreeze)
export class ReadFreezeHandler implements IQueryHandler<ReadFreeze> {
  constructor(private readonly book: FreezeRepository) {}

  execute(): Promise<Hold | undefined> {
    return this.book.current();
  }
}

@CommandHandler(FreezePlatform)
export class FreezePlatformHandler implements ICommandHandler<FreezePlatform> {
  constructor(
    private readonly book: FreezeRepository,
    private readonly work: TenantUnitOfWork,
    private readonly audit: AuditLog,
  ) {}

  async execute({ invocation, reason }: FreezePlatform): Promise<Hold> {
    const freeze = { by: invocation.actor, at: new Date(), reason };
    await this.work.run(invocation.tenantId, async (tx) => {
      await this.book.set(tx, freeze);
      await this.audit.append(tx, {
        ...invocation,
        ...AUDITED,
        action: 'platform.freeze',
        detail: { reason },
      });
    });
    return freeze;
  }
}

@CommandHandler(UnfreezePlatform)
export class UnfreezePlatformHandler implements ICommandHandler<UnfreezePlatform> {
  constructor(
    private readonly book: FreezeRepository,
    private readonly work: TenantUnitOfWork,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation }: UnfreezePlatform): Promise<void> {
    return this.work.run(invocation.tenantId, async (tx) => {
      if (await this.book.end(tx)) {
        await this.audit.append(tx, { ...invocation, ...AUDITED, action: 'platform.unfreeze' });
      }
    });
  }
}
