import { Query, QueryBus, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { PageRequest } from '../../platform/http/paging';
import { BackupRepository, type ListedBackup } from '../backups/backup.repository';
import { GetMaintenance } from '../maintenance/get-maintenance.query';
import {
  MAINTENANCE_KINDS,
  OperationRepository,
  type OperationRow,
} from '../operations/operation.repository';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { admitToCluster, type Caller } from '../clusters/machines/admit-to-machine';
import type { ClusterMachineRow } from '../clusters/cluster-rows';
import { ClusterRepository } from '../clusters/cluster.repository';
import { ClusterMachineRepository } from '../clusters/machines/cluster-machine.repository';
import { existing } from '../clusters/existing-cluster';
import { ClusterInspector, type InspectedCluster } from '../clusters/ports/cluster-inspector';
import type { ExplainedCluster } from './explain.query';
import type { Replacements } from '../../domain/planner/status/refuse-replacement';

const first = (size: number): PageRequest => ({ size, after: undefined });

export interface ControlPlaneState extends ExplainedCluster, InspectedCluster {
  readonly machines: readonly ClusterMachineRow[];
  /** The latest replacements, repairs, defragmentations and restores, newest first. */
  readonly operations: readonly OperationRow[];
  readonly requestedReplacements: Replacements;
  readonly backups: readonly ListedBackup[];
  readonly idleProbedAt: Date | undefined;
}

export class GetControlPlane extends Query<ControlPlaneState> {
  constructor(
    readonly tenantId: string,
    readonly caller: Caller,
    readonly name: string,
  ) {
    super();
  }
}

@QueryHandler(GetControlPlane)
export class GetControlPlaneHandler implements IQueryHandler<GetControlPlane> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly machines: ClusterMachineRepository,
    private readonly operations: OperationRepository,
    private readonly backups: BackupRepository,
    private readonly inspector: ClusterInspector,
    private readonly queries: QueryBus,
  ) {}

  async execute({ tenantId, caller, name }: GetControlPlane): Promise<ControlPlaneState> {
    const stored = await this.work.run(tenantId, async (tx) => {
      const row = existing(await this.clusters.find(tx, name), name);
      admitToCluster(caller, { resource: 'control-plane', verb: 'get' }, row);
      const operations = await this.operations.list(
        tx,
        { clusterId: row.id, kinds: [...MAINTENANCE_KINDS, 'restore'] },
        first(5),
      );
      const backups = await this.backups.list(tx, { cluster: name }, first(20));
      return {
        row: await this.clusters.withCurrentVerdict(tx, row),
        replacements: await this.machines.lastReplacements(tx, row.id),
        machines: await this.machines.listManaged(tx, row.id),
        operations: operations.items,
        requestedReplacements: await this.machines.readReplacements(
          tx,
          row.id,
          await this.operations.listUnfinished(tx, row.id, 'remediate'),
        ),
        // A deleted cluster of the same name may have left backups.
        backups: backups.items.filter(({ clusterId }) => clusterId === row.id),
      };
    });
    const maintenance = await this.queries.execute(new GetMaintenance(tenantId, name));
    const idleProbedAt = await this.inspector.lastIdleProbe(stored.row.id);
    return {
      ...stored,
      maintenance,
      idleProbedAt,
      ...existing(await this.inspector.inspect(stored.row.id), name),
    };
  }
}
