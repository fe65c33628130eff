import { Injectable } from '@nestjs/common';
import type { QuotaDefaults } from '../../domain/quota/check-quota';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import { lockQuota } from '../../database/quota-lock';
import { readDefaults } from '../../database/statements/first-quota';

/** The default quota belongs to the platform tenant and applies to all others, so reads work across tenants. */
@Injectable()
export class QuotaDefaultsRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  read(): Promise<QuotaDefaults> {
    return readDefaults(this.prisma);
  }

  /** Takes a transaction of the platform tenant. Concurrent updates see each other's results. */
  async update(tx: TenantTx, update: (stored: QuotaDefaults) => QuotaDefaults): Promise<void> {
    await lockQuota(tx);
    const defaults = update(await readDefaults(clientOf(tx)));
    const { tenantId } = tx;
    await clientOf(tx).quotaDefaults.upsert({
      where: { tenantId },
      create: { tenantId, ...defaults },
      update: defaults,
    });
  }
}
