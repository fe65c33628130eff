import { Query } from '@nestjs/cqrs';
import type { BackupBucketRow } from '../backup-bucket.repository';

export class GetBackupBucket extends Query<BackupBucketRow | undefined> {
  constructor(readonly tenantId: string) {
    super();
  }
}
