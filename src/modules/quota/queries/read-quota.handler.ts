import { QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { TenantUnitOfWork } from '../../tenancy/tenant-unit-of-work';
import { QuotaRepository } from '../quota.repository';
import { ReadQuota, type QuotaUse } from './read-quota.query';

@QueryHandler(ReadQuota)
export class ReadQuotaHandler implements IQueryHandler<ReadQuota> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly quotas: QuotaRepository,
  ) {}

  execute({ tenantId }: ReadQuota): Promise<QuotaUse> {
    return this.work.run(tenantId, async (tx) => ({
      limits: await this.quotas.limits(tx),
      used: await this.quotas.used(tx),
    }));
  }
}
