import { Module } from '@nestjs/common';
import { AccessModule } from '../access/access.module';
import { ExportGate } from './export-gate';
import { TenantRepository } from '../access/tenant.repository';
import { BackupBucketRepository } from './backup-bucket.repository';
import { RemoveBackupBucketHandler, SetBackupBucketHandler } from './backup-buckets.command';
import { BackupBucketsController } from './backup-buckets.controller';
import { GetBackupBucketHandler } from './backup-buckets.query';
import { BackupLinks } from './backup-links';
import { BackupRepository } from './backup.repository';
import { BackupsController } from './backups.controller';
import { CreateBackupDownloadHandler } from './create-backup-download.command';
import { FollowBackupDownloadHandler } from './follow-backup-download.command';
import { ListBackupsHandler, SummarizeBackupsHandler } from './list-backups.query';

@Module({
  imports: [AccessModule],
  controllers: [BackupsController, BackupBucketsController],
  providers: [
    BackupBucketRepository,
    BackupRepository,
    TenantRepository,
    BackupLinks,
    ExportGate,
    ListBackupsHandler,
    SummarizeBackupsHandler,
    CreateBackupDownloadHandler,
    FollowBackupDownloadHandler,
    GetBackupBucketHandler,
    SetBackupBucketHandler,
    RemoveBackupBucketHandler,
  ],
  exports: [BackupRepository, BackupLinks, ExportGate],
})
export class BackupsModule {}
