import { Injectable } from '@nestjs/common';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import type { BucketPlace } from './backup-buckets';

export interface BackupBucketRow extends BucketPlace {
  readonly id: string;
  readonly since: Date;
}

/** A tenant's backup buckets. Former ones are read until their last backup expires. */
@Injectable()
export class BackupBucketRepository {
  /** Returns the bucket for new backups. */
  async find(tx: TenantTx): Promise<BackupBucketRow | undefined> {
    const orderBy = { since: 'desc' } as const;
    return (await clientOf(tx).backupBucket.findFirst({ where: { leftAt: null }, orderBy })) ?? undefined;
  }

  /** Sets the bucket that receives new backups. */
  async set(tx: TenantTx, bucket: BackupBucketRow): Promise<void> {
    await this.leave(tx, bucket.since);
    const { id, endpoint, region, bucket: name, accessKeyId, since } = bucket;
    await clientOf(tx).backupBucket.create({
      data: { id, tenantId: tx.tenantId, endpoint, region, bucket: name, accessKeyId, since },
      select: { id: true },
    });
  }

  /** Stops using the current bucket. Returns false if there was none. */
  async leave(tx: TenantTx, leftAt: Date): Promise<boolean> {
    const left = await clientOf(tx).backupBucket.updateMany({ where: { leftAt: null }, data: { leftAt } });
    return left.count > 0;
  }
}
