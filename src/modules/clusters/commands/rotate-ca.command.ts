import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import type { OperationRow } from '../../operations/operation.repository';
import { AuditLog } from '../../../database/audit-log';
import type { Invocation } from '../../tenancy/invocation';
import { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import { ClusterOperations } from '../cluster-operations';
import { ClusterRepository } from '../cluster.repository';
import { refuse, refuseCaRotation } from '../evaluate-cluster-actions';
import { existing } from '../existing-cluster';

/** Rotates the cluster CAs, invalidating certificates signed by the old ones. */
export class RotateCa extends Command<OperationRow> {
  constructor(
    readonly invocation: Invocation,
    readonly cluster: string,
    readonly input: { readonly reason: string; readonly graceSeconds: number },
  ) {
    super();
  }
}

@CommandHandler(RotateCa)
export class RotateCaHandler implements ICommandHandler<RotateCa> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly operations: ClusterOperations,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, cluster: name, input }: RotateCa): Promise<OperationRow> {
    return this.work.run(invocation.tenantId, async (tx) => {
      const cluster = existing(await this.clusters.lock(tx, name), name);
      refuse(refuseCaRotation(cluster));
      const { reason, graceSeconds } = input;
      const now = Date.now();
      const word = {
        by: invocation.actor,
        at: new Date(now).toISOString(),
        reason,
        issueAfter: new Date(now + graceSeconds * 1000).toISOString(),
      };
      await this.clusters.rotateCa(tx, cluster.id, word);
      const operation = await this.operations.start(tx, cluster, 'rotate-ca', invocation.actor);
      await this.audit.allowed(tx, invocation, 'cluster.rotate-ca', `cluster/${name}`, {
        ...input,
        operation: operation.id,
      });
      return operation;
    });
  }
}
