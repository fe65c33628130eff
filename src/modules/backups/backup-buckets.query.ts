import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { BackupBucketRepository, type BackupBucketRow } from './backup-bucket.repository';

export class GetBackupBucket extends Query<BackupBucketRow | undefined> {
  constructor(readonly tenantId: string) {
    super();
  }
}

@QueryHandler(GetBackupBucket)
export class GetBackupBucketHandler implements IQueryHandler<GetBackupBucket> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly rows: BackupBucketRepository,
  ) {}

  execute({ tenantId }: GetBackupBucket): Promise<BackupBucketRow | undefined> {
    return this.work.run(tenantId, (tx) => this.rows.find(tx));
  }
}
