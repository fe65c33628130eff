import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { AuditLog } from '../../../database/audit-log';
import { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import { extendLifetime, lifetimeOf } from '../../../domain/clusters/lifetime';
import type { Invocation } from '../../../platform/http/invocation';
import { ClusterOperations } from '../cluster-operations';
import type { ClusterRow } from '../cluster-rows';
import { ClusterRepository } from '../cluster.repository';
import { refuse, refuseExtension } from '../evaluate-cluster-actions';
import { existing } from '../existing-cluster';

/** Keeps a cluster for at least `ttlSeconds` from now. The template stays as it is, so no sync undoes that. */
export class ExtendCluster extends Command<ClusterRow> {
  constructor(
    readonly invocation: Invocation,
    readonly cluster: string,
    readonly ttlSeconds: number,
  ) {
    super();
  }
}

@CommandHandler(ExtendCluster)
export class ExtendClusterHandler implements ICommandHandler<ExtendCluster> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly operations: ClusterOperations,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, cluster: name, ttlSeconds }: ExtendCluster): Promise<ClusterRow> {
    return this.work.run(invocation.tenantId, async (tx) => {
      const cluster = existing(await this.clusters.lock(tx, name), name);
      refuse(refuseExtension(cluster));
      const lifetime = lifetimeOf(cluster);
      const extended = lifetime && extendLifetime(lifetime, ttlSeconds, new Date());
      if (extended === undefined) {
        return this.clusters.withCurrentVerdict(tx, cluster);
      }
      const row = await this.clusters.setLifetime(tx, cluster.id, extended);
      await this.operations.announce(tx, cluster.id);
      const detail = { expiresAt: extended.expiresAt.toISOString() };
      await this.audit.allowed(tx, invocation, 'cluster.extend', `cluster/${name}`, detail);
      return this.clusters.withCurrentVerdict(tx, row);
    });
  }
}
