import { Injectable } from '@nestjs/common';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { hasBackupStore } from '../../platform/config/backup-store';
import { Config } from '../../platform/config/config';

/** Whether the installation can take backups. */
@Injectable()
export class BackupAvailability {
  constructor(
    private readonly config: Config,
    private readonly prisma: SystemPrisma,
  ) {}

  /** The `api` role may lack the workers' settings. Workers that have a store record their check of its journal. */
  async hasStore(): Promise<boolean> {
    if (hasBackupStore(this.config.values)) {
      return true;
    }
    return (await this.prisma.journalCheck.count({ where: { incarnation: { not: null } } })) > 0;
  }
}
