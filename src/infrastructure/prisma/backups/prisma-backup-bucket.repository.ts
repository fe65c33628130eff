import {
  BackupBucketRepository,
  type BackupBucketRow,
} from '../../../modules/backups/backup-bucket.repository';
import type { TenantTx } from '../../../modules/tenancy/tenant-unit-of-work';
import { clientOf } from '../prisma-tenant-unit-of-work';

export class PrismaBackupBucketRepository extends BackupBucketRepository {
  async find(tx: TenantTx): Promise<BackupBucketRow | undefined> {
    const orderBy = { since: 'desc' } as const;
    return (await clientOf(tx).backupBucket.findFirst({ where: { leftAt: null }, orderBy })) ?? undefined;
  }

  async set(tx: TenantTx, bucket: BackupBucketRow): Promise<void> {
    await this.leave(tx, bucket.since);
    const { id, endpoint, region, bucket: name, accessKeyId, since } = bucket;
    await clientOf(tx).backupBucket.create({
      data: { id, tenantId: tx.tenantId, endpoint, region, bucket: name, accessKeyId, since },
      select: { id: true },
    });
  }

  async leave(tx: TenantTx, leftAt: Date): Promise<boolean> {
    const left = await clientOf(tx).backupBucket.updateMany({ where: { leftAt: null }, data: { leftAt } });
    return left.count > 0;
  }
}
