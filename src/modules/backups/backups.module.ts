import { Module } from '@nestjs/common';
import { AccessModule } from '../access/access.module';
import { BackupBucketsController } from './backup-buckets.controller';
import { RemoveBackupBucketHandler, SetBackupBucketHandler } from './commands/backup-buckets.handler';
import { GetBackupBucketHandler } from './queries/backup-buckets.handler';
import { BackupsController } from './backups.controller';
import { CreateBackupDownloadHandler } from './commands/create-backup-download.handler';
import { FollowBackupDownloadHandler } from './commands/follow-backup-download.handler';
import { ListBackupsHandler, SummarizeBackupsHandler } from './queries/list-backups.handler';

@Module({
  imports: [AccessModule],
  controllers: [BackupsController, BackupBucketsController],
  providers: [
    ListBackupsHandler,
    SummarizeBackupsHandler,
    CreateBackupDownloadHandler,
    FollowBackupDownloadHandler,
    GetBackupBucketHandler,
    SetBackupBucketHandler,
    RemoveBackupBucketHandler,
  ],
})
export class BackupsModule {}
