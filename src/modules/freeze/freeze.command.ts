import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import type { Hold } from '../../domain/shared/hold';
import { AuditLog } from '../../database/audit-log';
import type { Invocation } from '../../platform/http/invocation';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { FreezeRepository } from './freeze.repository';

export class FreezePlatform extends Command<Hold> {
  constructor(
    /** The command runs in the platform tenant. */
    readonly invocation: Invocation,
    readonly reason: string,
  ) {
    super();
  }
}

@CommandHandler(FreezePlatform)
export class FreezePlatformHandler implements ICommandHandler<FreezePlatform> {
  constructor(
    private readonly repository: FreezeRepository,
    private readonly work: TenantUnitOfWork,
    private readonly audit: AuditLog,
  ) {}

  async execute({ invocation, reason }: FreezePlatform): Promise<Hold> {
    const freeze = { by: invocation.actor, at: new Date(), reason };
    await this.work.run(invocation.tenantId, async (tx) => {
      await this.repository.set(tx, freeze);
      await this.audit.allowed(tx, invocation, 'platform.freeze', 'platform', { reason });
    });
    return freeze;
  }
}

export class UnfreezePlatform extends Command<void> {
  constructor(
    /** The command runs in the platform tenant. */
    readonly invocation: Invocation,
  ) {
    super();
  }
}

@CommandHandler(UnfreezePlatform)
export class UnfreezePlatformHandler implements ICommandHandler<UnfreezePlatform> {
  constructor(
    private readonly repository: FreezeRepository,
    private readonly work: TenantUnitOfWork,
    private readonly audit: AuditLog,
  ) {}

  async execute({ invocation }: UnfreezePlatform): Promise<void> {
    await this.repository.restartNotices();
    return this.work.run(invocation.tenantId, async (tx) => {
      if (await this.repository.end(tx)) {
        await this.audit.allowed(tx, invocation, 'platform.unfreeze', 'platform');
      }
    });
  }
}
