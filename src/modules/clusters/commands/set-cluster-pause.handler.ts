import { CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { AuditLog } from '../../tenancy/audit-log';
import { TenantUnitOfWork } from '../../tenancy/tenant-unit-of-work';
import { ClusterOperations } from '../cluster-operations';
import { ClusterRepository, type ClusterRow } from '../cluster.repository';
import { existing } from '../existing-cluster';
import { SetClusterPause } from './set-cluster-pause.command';

@CommandHandler(SetClusterPause)
export class SetClusterPauseHandler implements ICommandHandler<SetClusterPause> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly operations: ClusterOperations,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, cluster: name, reason }: SetClusterPause): Promise<ClusterRow> {
    return this.work.run(invocation.tenantId, async (tx) => {
      const cluster = existing(await this.clusters.lock(tx, name), name);
      if (cluster.pause?.reason === reason) {
        return cluster;
      }
      const at = new Date().toISOString();
      const pause = reason === undefined ? null : { by: invocation.actor, at, reason };
      const row = await this.clusters.setPause(tx, cluster.id, pause);
      await this.operations.announce(tx, cluster.id);
      await this.audit.append(tx, {
        ...invocation,
        action: pause === null ? 'cluster.resume' : 'cluster.pause',
        object: `cluster/${name}`,
        outcome: 'allowed',
        detail: { ...(reason !== undefined && { reason }) },
      });
      return row;
    });
  }
}
