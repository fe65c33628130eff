import { Injectable } from '@nestjs/common';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { needsDeletionWaiver, type DeletedCluster } from '../../domain/backups/needs-deletion-waiver';
import { DomainError } from '../../domain/shared/errors';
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

  /** Decides at the request, so that an accepted deletion never waits for a person. */
  async admitDeletion(
    cluster: DeletedCluster & { readonly name: string },
    allowUnprotected: boolean,
  ): Promise<void> {
    if (!allowUnprotected && needsDeletionWaiver(cluster) && (await this.hasStore())) {
      const message = `cluster ${cluster.name} has no backup, and none can be taken now`;
      throw new DomainError('refused', 'BACKUP_REQUIRED', message);
    }
  }
}
