import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { ClusterOperations } from '../clusters/cluster-operations';
import { ClusterRepository } from '../clusters/cluster.repository';
import { refuse, refuseUpgradeRetry } from '../clusters/evaluate-cluster-actions';
import { existing } from '../clusters/existing-cluster';
import { openUpgrades } from '../clusters/upgrade-run';
import type { OperationRow } from '../operations/operation.repository';
import { AuditLog } from '../../database/audit-log';
import type { Invocation } from '../tenancy/invocation';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';

/** Retries an upgrade that halted or was aborted. */
export class RetryUpgrade extends Command<OperationRow> {
  constructor(
    readonly invocation: Invocation,
    readonly cluster: string,
  ) {
    super();
  }
}

@CommandHandler(RetryUpgrade)
export class RetryUpgradeHandler implements ICommandHandler<RetryUpgrade> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly operations: ClusterOperations,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, cluster: name }: RetryUpgrade): Promise<OperationRow> {
    return this.work.run(invocation.tenantId, async (tx) => {
      const cluster = existing(await this.clusters.lock(tx, name), name);
      refuse(refuseUpgradeRetry(cluster));
      await this.clusters.retryUpgrade(tx, cluster.id, new Date());
      const operation = await this.operations.startInOrder(
        tx,
        cluster,
        openUpgrades(cluster),
        invocation.actor,
        'upgrade retry',
      );
      await this.audit.allowed(tx, invocation, 'cluster.retry-upgrade', `cluster/${name}`, {
        operation: operation.id,
      });
      return operation;
    });
  }
}
