import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { DomainError } from '../../domain/shared/errors';
import { OfferedClassRepository } from '../offered-classes/offered-class.repository';
import { AuditLog } from '../../database/audit-log';
import type { Invocation } from '../tenancy/invocation';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { OTHER_SIZES, type SizeLimits } from '../../domain/quota/size-quotas';
import type { StoredTier } from '../../domain/sizes/size-tiers';
import { SizeRepository } from '../sizes/size.repository';
import { QuotaRepository, type QuotaLimits } from './quota.repository';
import { QuotaDefaultsRepository } from './quota-defaults.repository';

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
    private readonly sizes: SizeRepository,
    private readonly defaults: QuotaDefaultsRepository,
  ) {}

  async execute({ invocation, limits }: WriteQuota): Promise<void> {
    const offered = new Set((await this.offered.list()).map(({ name }) => name));
    const unknown = Object.keys(limits.classes ?? {}).find((name) => !offered.has(name));
    if (unknown !== undefined) {
      throw new DomainError('not-found', 'MACHINE_CLASS_NOT_FOUND', `there is no offered class ${unknown}`, {
        help: 'quorate offered-class list shows them.',
      });
    }
    refuseUnknownSizes(limits.sizes, await this.sizes.list());
    const defaults = await this.defaults.read();
    return this.work.run(invocation.tenantId, async (tx) => {
      await this.quotas.write(tx, limits, defaults);
      await this.audit.allowed(tx, invocation, 'quota.write', 'quota', { ...limits });
    });
  }
}

/** Sets the amounts for new tenants, and the limit of each size for the tenants that have none of their own. */
export class WriteQuotaDefaults extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly limits: Omit<QuotaLimits, 'classes'>,
  ) {
    super();
  }
}

@CommandHandler(WriteQuotaDefaults)
export class WriteQuotaDefaultsHandler implements ICommandHandler<WriteQuotaDefaults> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly defaults: QuotaDefaultsRepository,
    private readonly sizes: SizeRepository,
    private readonly audit: AuditLog,
  ) {}

  async execute({ invocation, limits }: WriteQuotaDefaults): Promise<void> {
    refuseUnknownSizes(limits.sizes, await this.sizes.list());
    const stored = await this.defaults.read();
    const { clusters = null, machines = null, tokens = null } = limits;
    const { sizes = stored.sizes, serviceAddresses = stored.serviceAddresses } = limits;
    return this.work.run(invocation.tenantId, async (tx) => {
      await this.defaults.write(tx, { clusters, machines, tokens, serviceAddresses, sizes });
      await this.audit.allowed(tx, invocation, 'quota-defaults.write', 'quota-defaults', { ...limits });
    });
  }
}

function refuseUnknownSizes(limits: SizeLimits | undefined, sizes: readonly StoredTier[]): void {
  const names = sizes.map(({ name }) => name);
  const unknown = Object.keys(limits ?? {}).find((name) => name !== OTHER_SIZES && !names.includes(name));
  if (unknown !== undefined) {
    throw new DomainError('not-found', 'TIER_NOT_FOUND', `there is no size ${unknown}`, {
      help: `The sizes are ${names.join(', ')}.`,
    });
  }
}
