import { Injectable } from '@nestjs/common';
import { NO_QUOTA_DEFAULTS, type QuotaDefaults } from '../../domain/quota/check-quota';
import type { SizeLimits } from '../../domain/quota/size-quotas';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import type { TenantTx } from '../../database/tenant-unit-of-work';

/** The default quota belongs to the platform tenant and applies to all others, so reads work across tenants. */
@Injectable()
export class QuotaDefaultsRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  read(): Promise<QuotaDefaults> {
    return readDefaults(this.prisma);
  }

  /** Takes a transaction of the platform tenant. */
  async write(tx: TenantTx, defaults: QuotaDefaults): Promise<void> {
    const { tenantId } = tx;
    await clientOf(tx).quotaDefaults.upsert({
      where: { tenantId },
      create: { tenantId, ...defaults },
      update: defaults,
    });
  }
}

async function readDefaults(prisma: Pick<SystemPrisma, 'quotaDefaults'>): Promise<QuotaDefaults> {
  const row = await prisma.quotaDefaults.findFirst({ omit: { tenantId: true } });
  return row === null ? NO_QUOTA_DEFAULTS : { ...row, sizes: row.sizes as SizeLimits };
}

/** Gives a new tenant the default amounts, and makes it follow the default of each size. */
export async function createFirstQuota(
  prisma: Pick<SystemPrisma, 'quotaDefaults' | 'tenantQuota'>,
  tenantId: string,
): Promise<void> {
  await prisma.tenantQuota.create({ data: { ...(await readDefaults(prisma)), tenantId, sizes: {} } });
}
