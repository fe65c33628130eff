import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { AuditLog } from '../../database/audit-log';
import type { Invocation } from '../../platform/http/invocation';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { changeAmounts, changeLimits, type QuotaChange } from '../../domain/quota/change-quota';
import { NO_QUOTA_DEFAULTS, type QuotaDefaults } from '../../domain/quota/check-quota';
import { QuotaRepository } from './quota.repository';
import type { QuotaLimits } from '../../domain/quota/change-quota';
import { QuotaDefaultsRepository } from './quota-defaults.repository';
import { QuotaNames } from './quota-names';

/** A partial request keeps every limit that it omits. The other kind resets some. */
export type QuotaRequest =
  | { readonly isPartial: false; readonly limits: QuotaLimits }
  | { readonly isPartial: true; readonly limits: QuotaChange };

export class WriteQuota extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly request: QuotaRequest,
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
    private readonly names: QuotaNames,
    private readonly defaults: QuotaDefaultsRepository,
  ) {}

  async execute({ invocation, request }: WriteQuota): Promise<void> {
    await this.names.check(request.limits);
    const defaults = await this.defaults.read();
    return this.work.run(invocation.tenantId, async (tx) => {
      await (request.isPartial
        ? this.quotas.change(tx, request.limits, defaults)
        : this.quotas.write(tx, request.limits, defaults));
      await this.audit.allowed(tx, invocation, 'quota.write', 'quota', auditDetail(request));
    });
  }
}

/** Sets the amounts for new tenants, and the limit of each size for the tenants that have none of their own. */
export class WriteQuotaDefaults extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly request: QuotaRequest,
  ) {
    super();
  }
}

@CommandHandler(WriteQuotaDefaults)
export class WriteQuotaDefaultsHandler implements ICommandHandler<WriteQuotaDefaults> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly defaults: QuotaDefaultsRepository,
    private readonly names: QuotaNames,
    private readonly audit: AuditLog,
  ) {}

  async execute({ invocation, request }: WriteQuotaDefaults): Promise<void> {
    await this.names.check(request.limits);
    return this.work.run(invocation.tenantId, async (tx) => {
      await this.defaults.update(tx, (stored) => defaultsAfter(stored, request));
      await this.audit.allowed(
        tx,
        invocation,
        'quota-defaults.write',
        'quota-defaults',
        auditDetail(request),
      );
    });
  }
}

function defaultsAfter(stored: QuotaDefaults, { isPartial, limits }: QuotaRequest): QuotaDefaults {
  if (isPartial) {
    return {
      ...changeAmounts(stored, limits, NO_QUOTA_DEFAULTS),
      sizes: changeLimits(stored.sizes, limits.sizes),
    };
  }
  const { clusters = null, machines = null, tokens = null } = limits;
  const { sizes = stored.sizes, serviceAddresses = stored.serviceAddresses } = limits;
  return { clusters, machines, tokens, serviceAddresses, sizes };
}

const auditDetail = ({ isPartial, limits }: QuotaRequest): Record<string, unknown> => ({
  ...limits,
  ...(isPartial && { partial: true }),
});
