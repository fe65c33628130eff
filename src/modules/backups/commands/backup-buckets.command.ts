import { Command } from '@nestjs/cqrs';
import type { Invocation } from '../../tenancy/invocation';
import type { BackupBucketRow } from '../backup-bucket.repository';
import type { BucketPlace } from '../backup-buckets';

export class SetBackupBucket extends Command<BackupBucketRow> {
  constructor(
    readonly invocation: Invocation,
    readonly place: BucketPlace,
    readonly secretAccessKey: string,
  ) {
    super();
  }
}

export class RemoveBackupBucket extends Command<void> {
  constructor(readonly invocation: Invocation) {
    super();
  }
}
