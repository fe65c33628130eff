import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { Amounts } from '../../domain/quota/check-quota';
import { countMachines } from '../../domain/quota/offered-machines';
import { OfferedClassRepository } from '../machines/offered-classes/offered-class.repository';
import { visibleOffers } from '../machines/offered-classes/visible-offers';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import {
  countControlPlanes,
  limitOfSize,
  type SizeLimit,
  type SizeLimits,
} from '../../domain/quota/size-quotas';
import { offeredTiers } from '../../domain/sizes/size-tiers';
import { SizeRepository } from '../sizes/size.repository';
import { limitsOf, QuotaRepository } from './quota.repository';
import { QuotaDefaultsRepository } from './quota-defaults.repository';
import { SizeQuotaRepository } from './size-quota.repository';

export interface QuotaUse {
  readonly limits: Amounts;
  readonly used: Amounts;
  readonly classes: readonly {
    readonly name: string;
    readonly limit: number;
    readonly used: number;
    readonly isDefault: boolean;
  }[];
  readonly sizes: readonly (SizeLimit & { readonly name: string; readonly used: number })[];
  readonly sizeLimits: SizeLimits;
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
    private readonly sizes: SizeRepository,
    private readonly sizeQuotas: SizeQuotaRepository,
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
    const terms = await this.sizeQuotas.terms(tenantId);
    const holdings = await this.sizeQuotas.holdings(tenantId);
    const sizes = (await this.sizes.list()).flatMap(({ name, retired }) => {
      const used = countControlPlanes(holdings, name);
      return retired && used === 0 ? [] : [{ name, used, ...limitOfSize(terms, name) }];
    });
    return this.work.run(tenantId, async (tx) => ({
      limits: await this.quotas.limits(tx),
      used: await this.quotas.used(tx),
      classes,
      sizes,
      sizeLimits: terms.own,
    }));
  }
}

export interface NewTenantQuota extends Amounts {
  readonly classes: readonly { readonly name: string; readonly limit: number }[];
  readonly sizes: readonly { readonly name: string; readonly limit: number | null }[];
  readonly sizeLimits: SizeLimits;
}

/** Reads the quota that a new tenant would get. */
export class ReadQuotaDefaults extends Query<NewTenantQuota> {}

@QueryHandler(ReadQuotaDefaults)
export class ReadQuotaDefaultsHandler implements IQueryHandler<ReadQuotaDefaults> {
  constructor(
    private readonly defaults: QuotaDefaultsRepository,
    private readonly offered: OfferedClassRepository,
    private readonly sizes: SizeRepository,
  ) {}

  async execute(): Promise<NewTenantQuota> {
    const stored = await this.defaults.read();
    const terms = { own: {}, defaults: stored.sizes };
    const tiers = offeredTiers(await this.sizes.list());
    return {
      ...limitsOf(stored),
      classes: (await this.offered.list()).map(({ name, defaultQuota: limit }) => ({ name, limit })),
      sizes: tiers.map(({ name }) => ({ name, limit: limitOfSize(terms, name).limit })),
      sizeLimits: stored.sizes,
    };
  }
}
