import { Injectable } from '@nestjs/common';
import { endOfLink } from '../../domain/access/lifetime';
import { openerOf, type Principal } from '../../domain/access/principal';
import { DomainError } from '../../domain/shared/errors';
import { newId } from '../../platform/ids';
import { hashToken, newApiToken } from '../../platform/api-token';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import { BackupContents } from './backup-contents';
import { BackupRepository, type BackupRow } from './backup.repository';

/** The download link's lifetime: long enough to copy it to another machine. */
const LINK_MS = 5 * 60_000;

export interface BackupDownload {
  /** The link's secret. Only its hash is stored. */
  readonly code: string;
  readonly expiresAt: Date;
  readonly backup: BackupRow;
}

/** Creates single-use download links. The caller decides who may have one. */
@Injectable()
export class BackupLinks {
  constructor(
    private readonly backups: BackupRepository,
    private readonly contents: BackupContents,
  ) {}

  async find(tx: TenantTx, id: string): Promise<BackupRow> {
    const backup = await this.backups.find(tx, id);
    if (backup === undefined) {
      throw new DomainError('not-found', 'BACKUP_NOT_FOUND', `there is no backup ${id}`);
    }
    return backup;
  }

  async create(tx: TenantTx, backup: BackupRow, creator: Principal): Promise<BackupDownload> {
    if (backup.broken !== null) {
      throw new DomainError('refused', 'BACKUP_UNREADABLE', `backup ${backup.id}: ${backup.broken}`);
    }
    if (!this.contents.isReachable) {
      throw new DomainError('refused', 'BACKUP_UNREADABLE', 'this server has no backup store configured', {
        help: 'Ask the platform operator to set BACKUP_DIR or BACKUP_BUCKET for the api role too.',
      });
    }
    const code = newApiToken('download');
    const now = new Date();
    const expiresAt = endOfLink(creator, LINK_MS, now);
    const link = { id: newId(), backupId: backup.id, ...openerOf(creator), hash: hashToken(code), expiresAt };
    await this.backups.addDownload(tx, link, now);
    return { code, expiresAt, backup };
  }
}
