import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { openerOf, type Opener } from '../../domain/access/principal';
import { DomainError } from '../../domain/shared/errors';
import { actorOf } from '../../platform/http/request-context';
import { hashToken } from '../../platform/api-token';
import { Authenticator } from '../access/authenticator';
import { ExportGate } from './export-gate';
import { AuditLog } from '../../database/audit-log';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { BackupContents } from './backup-contents';
import { BackupRepository, type BackupRow } from './backup.repository';

export interface OpenedBackup {
  readonly backup: BackupRow;
  readonly content: AsyncIterable<Uint8Array>;
  readonly creator: Opener;
}

export class FollowBackupDownload extends Command<OpenedBackup> {
  constructor(
    readonly code: string,
    readonly requestId: string,
  ) {
    super();
  }
}

@CommandHandler(FollowBackupDownload)
export class FollowBackupDownloadHandler implements ICommandHandler<FollowBackupDownload> {
  constructor(
    private readonly authenticator: Authenticator,
    private readonly work: TenantUnitOfWork,
    private readonly backups: BackupRepository,
    private readonly contents: BackupContents,
    private readonly exports: ExportGate,
    private readonly audit: AuditLog,
  ) {}

  /** The link is consumed before the download starts, so a retry needs a new one. */
  async execute({ code, requestId }: FollowBackupDownload): Promise<OpenedBackup> {
    const hash = hashToken(code);
    const principal = await this.authenticator.followDownload(hash);
    const { tenantId } = principal;
    const backup = await this.work.run(tenantId, async (tx) => {
      const found = await this.backups.followDownload(tx, hash, new Date());
      if (found === undefined) {
        throw new DomainError('not-found', 'BACKUP_DOWNLOAD_OVER', '');
      }
      // Only an export links to a managed backup, and the operator may have withdrawn consent since.
      if (found.managed) {
        await this.exports.admit(tx);
      }
      await this.audit.allowed(
        tx,
        { actor: actorOf(principal), requestId },
        'backup.download',
        `backup/${found.id}`,
        { cluster: found.clusterName },
      );
      return found;
    });
    return { backup, content: await this.contents.open(backup), creator: openerOf(principal) };
  }
}
