import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { AuditLog } from '../../../database/audit-log';
import { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import { isPlatformRole } from '../../../domain/access/roles';
import type { Invocation } from '../../../platform/http/invocation';
import { EventRepository } from '../../events/event.repository';
import { ClusterOperations } from '../cluster-operations';
import type { ClusterRow } from '../cluster-rows';
import { ClusterRepository } from '../cluster.repository';
import { refuse } from '../evaluate-cluster-actions';
import { existing } from '../existing-cluster';
import { admitToCluster, belongsToTenant, type Caller } from '../machines/admit-to-machine';
import { refuseRestoreCancel } from '../refuse-restore-cancel';

const ACCESS = { resource: 'backup', verb: 'cancel-restore' } as const;

export class CancelRestore extends Command<ClusterRow> {
  constructor(
    readonly invocation: Invocation,
    readonly caller: Caller,
    readonly name: string,
    readonly reason: string,
  ) {
    super();
  }
}

/** Cancels a restore before its wipe. The step that begins the wipe locks the same row, so only one of the two succeeds. */
@CommandHandler(CancelRestore)
export class CancelRestoreHandler implements ICommandHandler<CancelRestore> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly operations: ClusterOperations,
    private readonly events: EventRepository,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, caller, name, reason }: CancelRestore): Promise<ClusterRow> {
    return this.work.run(invocation.tenantId, async (tx) => {
      const cluster = existing(await this.clusters.lock(tx, name), name);
      admitToCluster(caller, ACCESS, cluster);
      const refusal = refuseRestoreCancel(cluster, caller.role);
      if (refusal?.code === 'FORBIDDEN') {
        throw belongsToTenant(caller, ACCESS, refusal.reason);
      }
      refuse(refusal);
      // Operators read this message, so a tenant's reason is only in the audit log.
      const who = isPlatformRole(caller.role) ? 'a platform operator' : 'the tenant';
      const message = `${who} cancelled the restore before anything was wiped`;
      const row = await this.clusters.cancelRestore(tx, cluster, message);
      await this.events.record(tx, cluster.id, { reason: 'RestoreCancelled', message });
      await this.operations.announce(tx, cluster.id);
      const facts = { backup: cluster.restore?.backupId, reason };
      await this.audit.allowed(tx, invocation, 'cluster.cancel-restore', `cluster/${name}`, facts);
      return this.clusters.withCurrentVerdict(tx, row);
    });
  }
}
