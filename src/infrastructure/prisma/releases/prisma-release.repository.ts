import { Prisma } from '../../../generated/prisma/client';
import { ReleaseRepository, type WithdrawalWrite } from '../../../modules/releases/release.repository';
import type { TenantTx } from '../../../modules/tenancy/tenant-unit-of-work';
import { clientOf } from '../prisma-tenant-unit-of-work';

export class PrismaReleaseRepository extends ReleaseRepository {
  async withdraw(tx: TenantTx, { version, reason, use, by, at }: WithdrawalWrite): Promise<void> {
    const { tenantId } = tx;
    const withdrawal = { reason, use, by, at: at.toISOString() };
    await clientOf(tx).talosRelease.upsert({
      where: { tenantId_version: { tenantId, version } },
      create: { tenantId, version, withdrawal },
      update: { withdrawal },
    });
  }

  async restore(tx: TenantTx, version: string): Promise<void> {
    await clientOf(tx).talosRelease.updateMany({
      where: { version },
      data: { withdrawal: Prisma.DbNull },
    });
  }
}
