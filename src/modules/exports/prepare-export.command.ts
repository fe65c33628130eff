import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { BackupRepository } from '../backups/backup.repository';
import { ClusterRepository } from '../clusters/cluster.repository';
import { refuse, refuseBackup } from '../clusters/evaluate-cluster-actions';
import { existing } from '../clusters/existing-cluster';
import { AuditLog } from '../../database/audit-log';
import type { Invocation } from '../../platform/http/invocation';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { ExportGate } from '../backups/export-gate';

/** Requests the backup for an export. Unlike an ordinary request, it can be made during a freeze or a suspension. */
export class PrepareExport extends Command<Date> {
  constructor(
    readonly invocation: Invocation,
    readonly cluster: string,
  ) {
    super();
  }
}

@CommandHandler(PrepareExport)
export class PrepareExportHandler implements ICommandHandler<PrepareExport> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly gate: ExportGate,
    private readonly clusters: ClusterRepository,
    private readonly backups: BackupRepository,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, cluster: name }: PrepareExport): Promise<Date> {
    return this.work.run(invocation.tenantId, async (tx) => {
      const cluster = existing(await this.clusters.find(tx, name), name);
      await this.gate.admit(tx);
      refuse(refuseBackup(cluster));
      const at = await this.backups.ask(tx, cluster, new Date());
      await this.audit.allowed(tx, invocation, 'cluster.prepare-export', `cluster/${name}`);
      return at;
    });
  }
}
