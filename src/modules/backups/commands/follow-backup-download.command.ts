import { Command } from '@nestjs/cqrs';
import type { BackupRow } from '../backup.repository';

export interface OpenedBackup {
  readonly backup: BackupRow;
  readonly content: AsyncIterable<Uint8Array>;
}

export class FollowBackupDownload extends Command<OpenedBackup> {
  constructor(
    readonly code: string,
    readonly requestId: string,
  ) {
    super();
  }
}
