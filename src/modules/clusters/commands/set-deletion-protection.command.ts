import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { AuditLog } from '../../../database/audit-log';
import type { Invocation } from '../../../platform/http/invocation';
import { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import { ClusterOperations } from '../cluster-operations';
import type { ClusterRow } from '../cluster-rows';
import { ClusterRepository } from '../cluster.repository';
import { refuse, refuseProtection } from '../evaluate-cluster-actions';
import { existing } from '../existing-cluster';

export class SetDeletionProtection extends Command<ClusterRow> {
  constructor(
    readonly invocation: Invocation,
    readonly cluster: string,
    readonly isProtected: boolean,
  ) {
    super();
  }
}

@CommandHandler(SetDeletionProtection)
export class SetDeletionProtectionHandler implements ICommandHandler<SetDeletionProtection> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly operations: ClusterOperations,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, cluster: name, isProtected }: SetDeletionProtection): Promise<ClusterRow> {
    return this.work.run(invocation.tenantId, async (tx) => {
      const cluster = existing(await this.clusters.lock(tx, name), name);
      if (cluster.deletionProtection === isProtected) {
        return this.clusters.withCurrentVerdict(tx, cluster);
      }
      refuse(refuseProtection(cluster));
      const row = await this.clusters.setDeletionProtection(tx, cluster.id, isProtected);
      await this.operations.announce(tx, cluster.id);
      const action = isProtected ? 'cluster.protect' : 'cluster.unprotect';
      await this.audit.allowed(tx, invocation, action, `cluster/${name}`);
      return this.clusters.withCurrentVerdict(tx, row);
    });
  }
}
