import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { isPlatformRole } from '../../../domain/access/roles';
import { DomainError } from '../../../domain/shared/errors';
import { BackupRepository } from '../../backups/backup.repository';
import { AuditLog } from '../../../database/audit-log';
import type { Invocation } from '../../../platform/http/invocation';
import { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import { admitToCluster, type Caller } from '../machines/admit-to-machine';
import { ClusterRepository } from '../cluster.repository';
import { refuse, refuseBackup } from '../evaluate-cluster-actions';
import { existing } from '../existing-cluster';
import { OperatorNotices } from '../operator-notices';

/** Requests a cluster backup and returns the time of the request. The resulting backup is newer than that time. */
export class BackUpCluster extends Command<Date> {
  constructor(
    readonly invocation: Invocation,
    readonly caller: Caller,
    readonly cluster: string,
    readonly reason: string | undefined,
  ) {
    super();
  }
}

@CommandHandler(BackUpCluster)
export class BackUpClusterHandler implements ICommandHandler<BackUpCluster> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly backups: BackupRepository,
    private readonly notices: OperatorNotices,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, caller, cluster: name, reason }: BackUpCluster): Promise<Date> {
    return this.work.run(invocation.tenantId, async (tx) => {
      const cluster = existing(await this.clusters.find(tx, name), name);
      admitToCluster(caller, { resource: 'backup', verb: 'create' }, cluster);
      if (reason === undefined && isPlatformRole(caller.role)) {
        throw new DomainError(
          'invalid',
          'REASON_REQUIRED',
          'a platform operator must give a reason for a backup',
        );
      }
      refuse(refuseBackup(cluster));
      const at = await this.backups.ask(tx, cluster, new Date());
      await this.notices.post(tx, caller, cluster.id, 'requested a backup', reason);
      const detail = reason === undefined ? {} : { reason };
      await this.audit.allowed(tx, invocation, 'cluster.back-up', `cluster/${name}`, detail);
      return at;
    });
  }
}
