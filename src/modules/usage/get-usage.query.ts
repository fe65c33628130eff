import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { TenantRef } from '../../domain/access/principal';
import { timeOf } from '../../platform/http/names';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { UsageRepository, type UsageRequest, type UsageRow } from './usage.repository';
import type { UsageReport } from './usage.schemas';

export class GetUsage extends Query<UsageReport> {
  constructor(
    readonly scope: TenantRef | 'fleet',
    readonly period: UsageRequest,
  ) {
    super();
  }
}

@QueryHandler(GetUsage)
export class GetUsageHandler implements IQueryHandler<GetUsage> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly usage: UsageRepository,
  ) {}

  async execute({ scope, period }: GetUsage): Promise<UsageReport> {
    const { tenants, items, workers, serviceAddresses } = await (scope === 'fleet'
      ? this.usage.ofFleet(period)
      : this.work.run(scope.id, (tx) => this.usage.ofTenant(tx, period)));
    return {
      from: timeOf(period.from),
      to: timeOf(period.to),
      tenants,
      items,
      totals: addUp(items.map((row) => ({ ...shareOf(row), tier: row.tier }))),
      workers,
      workerTotals: addUp(workers.map((row) => ({ ...shareOf(row), machineClass: row.machineClass }))),
      serviceAddresses,
      serviceAddressTotals: addUp(serviceAddresses.map(shareOf)),
    };
  }
}

type Share = Pick<UsageRow, 'tenant' | 'hours' | 'clusterLabels'>;

/** The totals are split by the requested labels. PostgreSQL gives their keys in one order. */
const shareOf = ({ tenant, hours, clusterLabels }: Share): Share => ({
  tenant,
  hours,
  ...(clusterLabels && { clusterLabels }),
});

/** Merges the rows that differ only in their hours. */
function addUp<T extends { readonly hours: number }>(rows: readonly T[]): T[] {
  const totals = new Map<string, T>();
  for (const row of rows) {
    const key = JSON.stringify({ ...row, hours: 0 });
    totals.set(key, { ...row, hours: Number((row.hours + (totals.get(key)?.hours ?? 0)).toFixed(4)) });
  }
  return [...totals.values()];
}
