import type { Hold } from '../../../domain/shared/hold';
import { FreezeRepository } from '../../../modules/freeze/freeze.repository';
import type { TenantTx } from '../../../modules/tenancy/tenant-unit-of-work';
import type { SystemPrisma } from '../prisma-clients';
import { clientOf } from '../prisma-tenant-unit-of-work';

export class PrismaFreezeRepository extends FreezeRepository {
  constructor(private readonly prisma: SystemPrisma) {
    super();
  }

  async current(): Promise<Hold | undefined> {
    return (await this.prisma.platformFreeze.findFirst()) ?? undefined;
  }

  async set(tx: TenantTx, { by, at, reason }: Hold): Promise<void> {
    const { tenantId } = tx;
    const data = { by, at, reason };
    await clientOf(tx).platformFreeze.upsert({
      where: { tenantId },
      create: { tenantId, ...data },
      update: data,
    });
  }

  async end(tx: TenantTx): Promise<boolean> {
    return (await clientOf(tx).platformFreeze.deleteMany()).count > 0;
  }
}
