import { Command } from '@nestjs/cqrs';
import type { Principal } from '../../../domain/access/principal';
import type { Invocation } from '../../tenancy/invocation';
import type { BackupRow } from '../backup.repository';

export interface BackupDownload {
  /** The link's secret. Only its hash is stored. */
  readonly code: string;
  readonly expiresAt: Date;
  readonly backup: BackupRow;
}

export class CreateBackupDownload extends Command<BackupDownload> {
  constructor(
    readonly invocation: Invocation,
    readonly principal: Principal,
    readonly backup: string,
  ) {
    super();
  }
}
