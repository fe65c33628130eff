import { Query } from '@nestjs/cqrs';
import type { BackupFreshness } from '../../../domain/backup/evaluate-backup-age';
import type { Setting } from '../../../platform/config/settings-in-force';
import type { KeyUse } from '../installation-state';

export interface Installation {
  readonly settings: readonly Setting[];
  readonly key: KeyUse;
  readonly backups: {
    readonly standing: BackupFreshness;
    readonly newestAt: Date | null;
    readonly kept: number;
  };
}

export class DescribeInstallation extends Query<Installation> {}
