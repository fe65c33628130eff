import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { AuditLog } from '../../database/audit-log';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { refuseMaintenance } from '../../domain/clusters/refuse-maintenance';
import { MOVE_IS_OPEN } from '../../domain/fleet-upgrades/conversion-member';
import { CONVERSION_FOR_TENANTS } from '../../domain/konnectivity/conversion';
import { lacksBackupsToMove } from '../../domain/moves/preview-move';
import { isUnfinished } from '../../domain/planner/model/move-view';
import { NEEDS_BACKUPS } from '../../domain/planner/moves/move-texts';
import { DomainError } from '../../domain/shared/errors';
import type { Invocation } from '../../platform/http/invocation';
import { ClusterOperations } from '../clusters/cluster-operations';
import { ClusterRepository } from '../clusters/cluster.repository';
import { refuse } from '../clusters/evaluate-cluster-actions';
import { existing } from '../clusters/existing-cluster';
import { admitToCluster, type Caller } from '../clusters/machines/admit-to-machine';
import { OperatorNotices } from '../clusters/operator-notices';
import { PlacementRepository } from '../providers/placement.repository';

interface ConversionRequest {
  readonly cluster: string;
  readonly reason: string;
  readonly overridesWindow: boolean;
}

/** Requests the move that replaces a control plane's exposed machines by hidden ones, at the provider that it has. */
export class ConvertControlPlane extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly caller: Caller,
    readonly request: ConversionRequest,
  ) {
    super();
  }
}

@CommandHandler(ConvertControlPlane)
export class ConvertControlPlaneHandler implements ICommandHandler<ConvertControlPlane> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly placements: PlacementRepository,
    private readonly notices: OperatorNotices,
    private readonly operations: ClusterOperations,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, caller, request }: ConvertControlPlane): Promise<void> {
    const { cluster: name, reason, overridesWindow } = request;
    return this.work.run(invocation.tenantId, async (tx) => {
      const cluster = existing(await this.clusters.lock(tx, name), name);
      admitToCluster(caller, { resource: 'control-plane', verb: 'move' }, cluster);
      refuse(refuseMaintenance(cluster, undefined));
      if (lacksBackupsToMove(cluster.spec)) {
        throw new DomainError('refused', 'ACTION_REFUSED', NEEDS_BACKUPS);
      }
      const placement = await this.placements.of(cluster.id);
      if (placement === undefined || isUnfinished(placement.move)) {
        throw new DomainError('stale', 'ACTION_PENDING', MOVE_IS_OPEN);
      }
      await this.clusters.setMove(tx, cluster.id, {
        providerId: placement.providerId,
        to: placement.provider,
        converts: true,
        state: 'waiting',
        reason,
        overridesWindow,
        by: invocation.actor,
        at: new Date().toISOString(),
      });
      await this.operations.announce(tx, cluster.id);
      const did = `planned maintenance: the control plane's machines are replaced one at a time. ${CONVERSION_FOR_TENANTS}`;
      await this.notices.post(tx, caller, cluster.id, did);
      await this.audit.allowed(tx, invocation, 'cluster.plan-maintenance', `cluster/${name}`, {
        overridesWindow,
      });
    });
  }
}
