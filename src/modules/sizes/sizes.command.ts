import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import type { SizeTier, StoredTier } from '../../domain/sizes/size-tiers';
import { refuseOtherVersion, refuseOverwrite } from '../../platform/http/if-match';
import { AuditLog } from '../../database/audit-log';
import type { Invocation } from '../../platform/http/invocation';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { existingSize, SizeRepository } from './size.repository';

export class PutSize extends Command<StoredTier> {
  constructor(
    readonly invocation: Invocation,
    readonly size: SizeTier,
    readonly ifMatch: string | undefined,
  ) {
    super();
  }
}

@CommandHandler(PutSize)
export class PutSizeHandler implements ICommandHandler<PutSize> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly sizes: SizeRepository,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, size, ifMatch }: PutSize): Promise<StoredTier> {
    return this.work.run(invocation.tenantId, async (tx) => {
      const { name, machines, shape, etcdQuotaBytes } = size;
      const { version = 0, retired = false } = (await this.sizes.lock(tx, name)) ?? {};
      refuseOverwrite(ifMatch, version > 0, `size ${name}`);
      refuseOtherVersion(ifMatch, version);
      const row = { ...size, retired, version: version + 1 };
      await this.sizes.put(tx, row);
      await this.audit.allowed(
        tx,
        invocation,
        version === 0 ? 'size.create' : 'size.update',
        `size/${name}`,
        { machines, ...shape, etcdQuotaBytes },
      );
      return row;
    });
  }
}

export class SetSizeRetired extends Command<StoredTier> {
  constructor(
    readonly invocation: Invocation,
    readonly name: string,
    readonly retired: boolean,
  ) {
    super();
  }
}

@CommandHandler(SetSizeRetired)
export class SetSizeRetiredHandler implements ICommandHandler<SetSizeRetired> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly sizes: SizeRepository,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, name, retired }: SetSizeRetired): Promise<StoredTier> {
    return this.work.run(invocation.tenantId, async (tx) => {
      const before = existingSize(await this.sizes.lock(tx, name), name);
      if (before.retired === retired) {
        return before;
      }
      const row = { ...before, retired, version: before.version + 1 };
      await this.sizes.put(tx, row);
      const action = retired ? 'size.retire' : 'size.restore';
      await this.audit.allowed(tx, invocation, action, `size/${name}`);
      return row;
    });
  }
}
