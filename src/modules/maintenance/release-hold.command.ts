import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { AuditLog } from '../../database/audit-log';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { refuseWhileDeleting } from '../../domain/clusters/refuse-maintenance';
import type { Invocation } from '../../platform/http/invocation';
import { ClusterOperations } from '../clusters/cluster-operations';
import { ClusterRepository } from '../clusters/cluster.repository';
import { refuse } from '../clusters/evaluate-cluster-actions';
import { existing } from '../clusters/existing-cluster';
import { admitToCluster, type Caller } from '../clusters/machines/admit-to-machine';
import { OperatorNotices } from '../clusters/operator-notices';

/**
 * Lets a cluster take the platform's changes although they have failed on earlier clusters. It needs no current hold,
 * because an operator's fleet upgrade ends instead of holding a cluster, and the next one would do the same.
 */
export class ReleaseHold extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly caller: Caller,
    readonly cluster: string,
  ) {
    super();
  }
}

@CommandHandler(ReleaseHold)
export class ReleaseHoldHandler implements ICommandHandler<ReleaseHold> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly operations: ClusterOperations,
    private readonly notices: OperatorNotices,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, caller, cluster: name }: ReleaseHold): Promise<void> {
    return this.work.run(invocation.tenantId, async (tx) => {
      const cluster = existing(await this.clusters.lock(tx, name), name);
      admitToCluster(caller, { resource: 'cluster', verb: 'release-upgrade' }, cluster);
      refuse(refuseWhileDeleting(cluster));
      const releasedAt = new Date().toISOString();
      await this.clusters.setMaintenance(tx, cluster.id, { ...cluster.maintenance, releasedAt });
      await this.notices.post(
        tx,
        caller,
        cluster.id,
        'released the cluster from the failures of earlier clusters',
      );
      await this.operations.announce(tx, cluster.id);
      await this.audit.allowed(tx, invocation, 'cluster.release-maintenance', `cluster/${name}`);
    });
  }
}
