import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { DomainError } from '../../../domain/shared/errors';
import {
  isVisibleToStaff,
  OperationRepository,
  type OperationRow,
} from '../../operations/operation.repository';
import { AuditLog } from '../../../database/audit-log';
import type { Invocation } from '../../../platform/http/invocation';
import { TenantUnitOfWork, type TenantTx } from '../../../database/tenant-unit-of-work';
import { TenantRepository } from '../../access/tenant.repository';
import type { Caller } from '../machines/admit-to-machine';
import { BackupAvailability } from '../backup-availability';
import { ClusterOperations } from '../cluster-operations';
import type { ClusterRow } from '../cluster-rows';
import { ClusterRepository } from '../cluster.repository';
import { refuseDeletion } from '../evaluate-cluster-actions';
import { existing } from '../existing-cluster';
import { OperatorNotices } from '../operator-notices';
import { refuseWhilePaused } from '../../../domain/clusters/refuse-maintenance';

/** A platform operator's deletion of a suspended tenant's cluster. Repeating it returns the same operation. */
export class TerminateCluster extends Command<OperationRow> {
  constructor(
    readonly invocation: Invocation,
    readonly caller: Caller,
    readonly name: string,
    /** `force` ends the cluster's deletion protection and pause. */
    readonly input: { readonly reason: string; readonly force: boolean; readonly allowUnprotected: boolean },
  ) {
    super();
  }
}

@CommandHandler(TerminateCluster)
export class TerminateClusterHandler implements ICommandHandler<TerminateCluster> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly tenants: TenantRepository,
    private readonly clusters: ClusterRepository,
    private readonly operations: ClusterOperations,
    private readonly repository: OperationRepository,
    private readonly notices: OperatorNotices,
    private readonly audit: AuditLog,
    private readonly backups: BackupAvailability,
  ) {}

  execute({ invocation, caller, name, input }: TerminateCluster): Promise<OperationRow> {
    return this.work.run(invocation.tenantId, async (tx) => {
      const cluster = existing(await this.clusters.lock(tx, name), name);
      const tenant = await this.tenants.lock(tx);
      if (tenant.suspension === null) {
        throw new DomainError('refused', 'TENANT_NOT_SUSPENDED', `tenant ${tenant.name} is not suspended`);
      }
      const wasHeld = await this.endHolds(tx, cluster, input.force);
      const running = await this.repository.findUnfinished(tx, cluster.id, 'delete');
      if (running !== undefined && isVisibleToStaff(running) && !wasHeld) {
        return running;
      }
      if (cluster.deleteRequestedAt === null) {
        await this.backups.admitDeletion(cluster, input.allowUnprotected);
      }
      const marked =
        cluster.deleteRequestedAt === null
          ? await this.clusters.requestDelete(tx, cluster.id, new Date())
          : cluster;
      const operation = await this.operations.start(tx, marked, 'delete', invocation.actor);
      await this.notices.post(tx, caller, cluster.id, 'requested the deletion of the cluster', input.reason);
      await this.audit.allowed(tx, invocation, 'cluster.terminate', `cluster/${name}`, {
        ...input,
        operation: operation.id,
      });
      return operation;
    });
  }

  /** A suspended tenant can end neither its protection nor its pause. Returns false if the cluster had neither. */
  private async endHolds(tx: TenantTx, cluster: ClusterRow, force: boolean): Promise<boolean> {
    const hold = refuseDeletion(cluster) ?? refuseWhilePaused(cluster);
    if (hold === undefined) {
      return false;
    }
    if (!force) {
      throw new DomainError('refused', hold.code, hold.reason, {
        help: 'To delete it anyway, repeat the command with --force.',
      });
    }
    await this.clusters.setDeletionProtection(tx, cluster.id, false);
    await this.clusters.setPause(tx, cluster.id, null);
    return true;
  }
}
