import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { Amounts } from '../../domain/quota/check-quota';
import { countMachines } from '../../domain/quota/offered-machines';
import { OfferedClassRepository } from '../offered-classes/offered-class.repository';
import { visibleOffers } from '../offered-classes/visible-offers';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { QuotaRepository } from './quota.repository';

export interface QuotaUse {
  readonly limits: Amounts;
  readonly used: Amounts;
  readonly classes: readonly {
    readonly name: string;
    readonly limit: number;
    readonly used: number;
    readonly isDefault: boolean;
  }[];
}

export class ReadQuota extends Query<QuotaUse> {
  constructor(readonly tenantId: string) {
    super();
  }
}

@QueryHandler(ReadQuota)
export class ReadQuotaHandler implements IQueryHandler<ReadQuota> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly quotas: QuotaRepository,
    private readonly offered: OfferedClassRepository,
  ) {}

  async execute({ tenantId }: ReadQuota): Promise<QuotaUse> {
    const offers = await this.offered.offeredTo(tenantId);
    const visible = visibleOffers(offers).map(({ name }) => name);
    // A limit of 0 that was set for this tenant is listed too, so that writing the quota back keeps it.
    const classes = offers.classes
      .filter(({ name, isDefault }) => !isDefault || visible.includes(name))
      .map(({ name, limit, isDefault }) => ({
        name,
        limit,
        isDefault,
        used: countMachines(offers.holdings, name),
      }));
    return this.work.run(tenantId, async (tx) => ({
      limits: await this.quotas.limits(tx),
      used: await this.quotas.used(tx),
      classes,
    }));
  }
}
