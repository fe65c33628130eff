import { Injectable } from '@nestjs/common';
import {
  needsDeletionWaiver,
  type DeletedCluster,
} from '../../domain/planner/teardown/needs-deletion-waiver';
import { DomainError } from '../../domain/shared/errors';
import { hasBackupStore } from '../../platform/config/backup-settings';
import { Config } from '../../platform/config/config';
import { BackupStoreRepository } from './backup-store.repository';

/** Whether the installation can take backups. */
@Injectable()
export class BackupAvailability {
  constructor(
    private readonly config: Config,
    private readonly repository: BackupStoreRepository,
  ) {}

  /** The `api` role may lack the workers' settings. */
  async hasStore(): Promise<boolean> {
    return hasBackupStore(this.config.values) || this.repository.workersHaveStore();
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
