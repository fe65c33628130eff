import type { TenantTx } from '../tenancy/tenant-unit-of-work';
import type { BucketPlace } from './backup-buckets';

export interface BackupBucketRow extends BucketPlace {
  readonly id: string;
  readonly since: Date;
}

/** A tenant's backup buckets. Former ones are read until their last backup expires. */
export abstract class BackupBucketRepository {
  /** Returns the bucket for new backups. */
  abstract find(tx: TenantTx): Promise<BackupBucketRow | undefined>;
  /** Sets the bucket that receives new backups. */
  abstract set(tx: TenantTx, bucket: BackupBucketRow): Promise<void>;
  /** Stops using the current bucket. Returns false if there was none. */
  abstract leave(tx: TenantTx, at: Date): Promise<boolean>;
}
