import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { isPlatformRole } from '../../../domain/access/roles';
import { formatTime } from '../../../domain/shared/format-time';
import { EventRepository } from '../../events/event.repository';
import type { OperationRow } from '../../operations/operation.repository';
import { AuditLog } from '../../../database/audit-log';
import { OtherReleases } from '../../../database/other-releases';
import type { Invocation } from '../../../platform/http/invocation';
import { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import type { Caller } from '../machines/admit-to-machine';
import { ClusterOperations } from '../cluster-operations';
import { ClusterRepository } from '../cluster.repository';
import { existing } from '../existing-cluster';
import { RestoreChecks } from '../restore-checks';
import { restoreOf } from '../restore-source';

export class RestoreCluster extends Command<OperationRow> {
  constructor(
    readonly invocation: Invocation,
    readonly caller: Caller,
    readonly name: string,
    readonly input: { readonly backup: string; readonly reason: string; readonly allowUnprotected: boolean },
  ) {
    super();
  }
}

/** Restores an existing cluster: the reconciler wipes its control plane and restores etcd from the backup. */
@CommandHandler(RestoreCluster)
export class RestoreClusterHandler implements ICommandHandler<RestoreCluster> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly checks: RestoreChecks,
    private readonly operations: ClusterOperations,
    private readonly events: EventRepository,
    private readonly audit: AuditLog,
    private readonly otherReleases: OtherReleases,
  ) {}

  async execute({ invocation, caller, name, input }: RestoreCluster): Promise<OperationRow> {
    const isOperator = isPlatformRole(caller.role);
    if (isOperator) {
      await this.checks.withProbes(invocation.tenantId, caller, name, input.backup);
    } else if (!input.allowUnprotected) {
      // A worker of 0.9.0 would wipe a healthy etcd after its safety backup has failed.
      await this.otherReleases.refuse('a restore needs allowUnprotected (--allow-unprotected)');
    }
    const waiver = input.allowUnprotected ? ({ allowUnprotected: true } as const) : {};
    return this.work.run(invocation.tenantId, async (tx) => {
      const cluster = existing(await this.clusters.lock(tx, name), name);
      const backup = await this.checks.ofRecords(tx, caller, cluster, input.backup);
      await this.clusters.restore(tx, cluster.id, {
        ...restoreOf(backup, invocation, input.reason, new Date()),
        ...(cluster.restore && { superseded: cluster.restore, formerNodes: cluster.restore.formerNodes }),
        ...(isOperator && { onlyIfDown: true }),
        ...waiver,
      });
      const started = await this.operations.start(tx, cluster, 'restore', invocation.actor);
      if (isOperator) {
        const message = `a platform operator requested a restore that loses the changes since ${formatTime(backup.takenAt)}: ${input.reason}`;
        await this.events.record(tx, cluster.id, { reason: 'OperatorRestore', message });
      }
      const facts = { backup: backup.id, reason: input.reason, operation: started.id, ...waiver };
      await this.audit.allowed(tx, invocation, 'cluster.restore', `cluster/${name}`, facts);
      return started;
    });
  }
}
