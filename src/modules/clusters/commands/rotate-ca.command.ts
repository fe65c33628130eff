import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import type { OperationRow } from '../../operations/operation.repository';
import { AuditLog } from '../../../database/audit-log';
import type { Invocation } from '../../../platform/http/invocation';
import { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import { ClusterOperations } from '../cluster-operations';
import { ClusterRepository } from '../cluster.repository';
import { refuse, refuseCaRotation, refuseRotationOptions } from '../evaluate-cluster-actions';
import { existing } from '../existing-cluster';
import { ClusterInspector } from '../ports/cluster-inspector';

/** Rotates the cluster CAs and tokens, which ends all earlier certificates. */
export class RotateCa extends Command<OperationRow> {
  constructor(
    readonly invocation: Invocation,
    readonly cluster: string,
    readonly input: {
      readonly reason: string;
      readonly graceSeconds: number;
      readonly replaceDiscoveryIdentity: boolean;
      readonly replaceSigningKey: boolean;
    },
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
    private readonly inspector: ClusterInspector,
  ) {}

  async execute({ invocation, cluster: name, input }: RotateCa): Promise<OperationRow> {
    const { reason, graceSeconds, replaceDiscoveryIdentity, replaceSigningKey } = input;
    if (replaceDiscoveryIdentity || replaceSigningKey) {
      // The planner checks this again before it begins, so it needs no lock.
      const { id } = existing(
        await this.work.run(invocation.tenantId, (tx) => this.clusters.find(tx, name)),
        name,
      );
      refuse(refuseRotationOptions(existing(await this.inspector.inspect(id), name).snapshot, input));
    }
    return this.work.run(invocation.tenantId, async (tx) => {
      const cluster = existing(await this.clusters.lock(tx, name), name);
      refuse(refuseCaRotation(cluster));
      const now = Date.now();
      const word = {
        by: invocation.actor,
        at: new Date(now).toISOString(),
        reason,
        issueAfter: new Date(now + graceSeconds * 1000).toISOString(),
        replaceDiscoveryIdentity,
        replaceSigningKey,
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
