import { changeAmounts, type QuotaLimits } from '../../domain/quota/change-quota';
import { NO_QUOTA_DEFAULTS, type QuotaDefaults } from '../../domain/quota/check-quota';
import type { SizeLimits } from '../../domain/quota/size-quotas';
import type { Prisma } from '../../generated/prisma/client';

export async function readDefaults(
  prisma: Pick<Prisma.TransactionClient, 'quotaDefaults'>,
): Promise<QuotaDefaults> {
  const row = await prisma.quotaDefaults.findFirst({ omit: { tenantId: true } });
  return row === null ? NO_QUOTA_DEFAULTS : { ...row, sizes: row.sizes as SizeLimits };
}

/** Gives a new tenant these limits and otherwise the default amounts. It follows the default of each other size and class. */
export async function createFirstQuota(
  prisma: Pick<Prisma.TransactionClient, 'quotaDefaults' | 'tenantQuota'>,
  tenantId: string,
  limits: QuotaLimits = {},
): Promise<void> {
  const defaults = await readDefaults(prisma);
  const { classes, sizes = {} } = limits;
  const amounts = changeAmounts(defaults, limits, defaults);
  await prisma.tenantQuota.create({ data: { ...amounts, tenantId, sizes, ...(classes && { classes }) } });
}
