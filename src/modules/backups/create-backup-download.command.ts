import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { decideAccess } from '../../domain/access/decide-access';
import type { Principal } from '../../domain/access/principal';
import { DomainError } from '../../domain/shared/errors';
import { AuditLog } from '../../database/audit-log';
import type { Invocation } from '../../platform/http/invocation';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { BackupLinks, type BackupDownload } from './backup-links';

export class CreateBackupDownload extends Command<BackupDownload> {
  constructor(
    readonly invocation: Invocation,
    readonly principal: Principal,
    readonly backup: string,
  ) {
    super();
  }
}

@CommandHandler(CreateBackupDownload)
export class CreateBackupDownloadHandler implements ICommandHandler<CreateBackupDownload> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly links: BackupLinks,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, principal, backup: id }: CreateBackupDownload): Promise<BackupDownload> {
    return this.work.run(invocation.tenantId, async (tx) => {
      const backup = await this.links.find(tx, id);
      const access = { resource: 'backup', verb: 'download' } as const;
      const ownTenant = principal.tenantId === invocation.tenantId;
      if (decideAccess({ role: principal.role, ownTenant, access, managed: backup.managed }) !== 'allowed') {
        const message = `backup ${id} belongs to a managed control plane`;
        const help = `Restore it with quorate backup restore ${backup.clusterName} ${id}, or export it with quorate cluster export ${backup.clusterName} --backup ${id} --dir DIR.`;
        throw new DomainError('forbidden', 'MANAGED_RESOURCE', message, { help });
      }
      const download = await this.links.create(tx, backup, principal);
      await this.audit.allowed(tx, invocation, 'backup-download.create', `backup/${id}`, {
        cluster: backup.clusterName,
      });
      return download;
    });
  }
}
