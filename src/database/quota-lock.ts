import { Prisma } from '../generated/prisma/client';
import { clientOf } from './prisma/prisma-tenant-unit-of-work';
import type { TenantTx } from './tenant-unit-of-work';

/** Serializes the tenant's quota checks until the transaction ends. */
export const quotaLock = (tenantId: string): Prisma.Sql =>
  Prisma.sql`SELECT pg_advisory_xact_lock(hashtextextended('quota:' || ${tenantId}, 0))`;

export async function lockQuota(tx: TenantTx): Promise<void> {
  await clientOf(tx).$executeRaw(quotaLock(tx.tenantId));
}
