import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { RequestedRepair } from '../../../domain/machines/repair';
import type { Objection } from '../../../domain/planner/disruption/operator-requests';
import type { ClusterSnapshot } from '../../../domain/planner/model/cluster-snapshot';
import { mayAwaitSuccessor, maxSurgeOf } from '../../../domain/planner/observe/supply/observe-turnover';
import { checkDefragmentation, checkMachineAction } from '../../../domain/planner/status/check-actions';
import {
  previewDefragmentation,
  previewApprovedDeletion,
  previewForcedEnd,
  previewOverride,
  previewRepair,
  previewReplacement,
  previewResume,
  previewSkippedDrain,
  previewSuccession,
} from '../../../domain/preview/dry-run';
import { previewInstalledImage } from '../../../domain/preview/preview-installed-image';
import { removalConsequences } from '../../../domain/preview/volume-consequences';
import { OperationRepository } from '../../operations/operation.repository';
import { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import {
  admitToCluster,
  admitToForcedEnd,
  admitToMachine,
  admitToPause,
  type Caller,
} from '../machines/admit-to-machine';
import { ClusterRepository } from '../cluster.repository';
import { ClusterMachineRepository } from '../machines/cluster-machine.repository';
import { refuse, refuseRepair } from '../evaluate-cluster-actions';
import { existing } from '../existing-cluster';
import { ClusterInspector } from '../ports/cluster-inspector';
import { ClusterVolumes } from '../ports/cluster-volumes';
import { refuseMaintenance } from '../../../domain/clusters/refuse-maintenance';
import { awaitsDrain, refuseUnlessForceable } from '../../../domain/planner/status/refuse-forced-end';
import { refuseUnlessReplaceable } from '../../../domain/planner/status/refuse-replacement';
import { visibleCluster } from '../visible-rows';
import type { Consequence } from '../../../domain/shared/consequence';

/** A page size large enough for all machines of a cluster. */
const ALL = { size: 10_000, after: undefined };

export interface CheckedPreview {
  readonly consequences: readonly Consequence[];
  /** Why the planner would refuse the request now. */
  readonly blocked?: Objection | undefined;
}

export class PreviewResume extends Query<readonly Consequence[]> {
  constructor(
    readonly tenantId: string,
    readonly caller: Caller,
    readonly cluster: string,
  ) {
    super();
  }
}

@QueryHandler(PreviewResume)
export class PreviewResumeHandler implements IQueryHandler<PreviewResume> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
  ) {}

  execute({ tenantId, caller, cluster: name }: PreviewResume): Promise<readonly Consequence[]> {
    return this.work.run(tenantId, async (tx) => {
      const cluster = existing(await this.clusters.find(tx, name), name);
      admitToCluster(caller, { resource: 'cluster', verb: 'resume' }, cluster);
      admitToPause(caller, cluster);
      return previewResume(
        visibleCluster(cluster, caller).explain.refused ?? [],
        cluster.deleteRequestedAt !== null,
      );
    });
  }
}

/** Previews a machine's forced removal, replacement or repair, with the same checks as the real request. */
export class PreviewMachineAction extends Query<CheckedPreview> {
  constructor(
    readonly tenantId: string,
    readonly caller: Caller,
    readonly cluster: string,
    readonly machine: string,
    readonly verb: 'force-end' | 'remediate' | RequestedRepair,
    readonly isOverride = false,
  ) {
    super();
  }
}

@QueryHandler(PreviewMachineAction)
export class PreviewMachineActionHandler implements IQueryHandler<PreviewMachineAction> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly machines: ClusterMachineRepository,
    private readonly operations: OperationRepository,
    private readonly inspector: ClusterInspector,
    private readonly volumes: ClusterVolumes,
  ) {}

  async execute({ tenantId, caller, verb, ...asked }: PreviewMachineAction): Promise<CheckedPreview> {
    const { cluster, machine, items } = await this.work.run(tenantId, async (tx) => {
      const row = existing(await this.clusters.find(tx, asked.cluster), asked.cluster);
      const found = await this.machines.getByName(tx, row.id, asked.machine);
      if (verb === 'force-end') {
        admitToForcedEnd(caller, row, found);
        refuseUnlessForceable(row, found, asked.isOverride);
      } else if (verb === 'remediate') {
        admitToMachine(caller, { resource: 'cluster-machine', verb }, found);
        refuse(
          refuseUnlessReplaceable(
            row,
            found,
            await this.machines.readReplacements(
              tx,
              row.id,
              await this.operations.listUnfinished(tx, row.id, 'remediate'),
            ),
          ),
        );
      } else {
        admitToMachine(caller, { resource: 'cluster-machine', verb: 'repair' }, found);
        refuse(
          refuseMaintenance(row, await this.operations.findUnfinished(tx, row.id, 'repair')) ??
            refuseRepair(found),
        );
      }
      return { cluster: row, machine: found, ...(await this.machines.list(tx, row.id, ALL)) };
    });
    if (verb === 'force-end' && asked.isOverride) {
      return { consequences: previewApprovedDeletion(machine.name) };
    }
    if (verb === 'force-end' && awaitsDrain(cluster, machine)) {
      return {
        consequences: [
          ...previewSkippedDrain(machine.name),
          ...(await this.dataLosses(cluster.id, machine.name)),
        ],
      };
    }
    if (verb === 'force-end') {
      const consequences = previewForcedEnd({
        machine: machine.name,
        cluster: cluster.name,
        isClusterDeleted: cluster.deleteRequestedAt !== null,
        others: items.length - 1,
      });
      return { consequences };
    }
    const { snapshot } = existing(await this.inspector.inspect(cluster.id), cluster.name);
    const no = checkMachineAction(snapshot, machine.name, verb);
    const installed = previewInstalledImage(snapshot, machine.name, verb);
    if (asked.isOverride && no?.isOverridable === true) {
      return { consequences: [...previewOverride(machine.name, no), ...installed] };
    }
    const isOnlyMember =
      machine.role === 'control-plane' && items.filter(({ role }) => role === 'control-plane').length === 1;
    const consequences =
      verb === 'remediate'
        ? previewRequestedReplacement(snapshot, machine.name, no, isOnlyMember)
        : previewRepair(machine.name, verb, no, isOnlyMember);
    const isRemoved = verb === 'remediate' && no === undefined;
    const losses = isRemoved ? await this.dataLosses(cluster.id, machine.name) : [];
    return { consequences: [...consequences, ...installed, ...losses], blocked: no };
  }

  private async dataLosses(clusterId: string, hostname: string): Promise<Consequence[]> {
    return removalConsequences(await this.volumes.read(clusterId, [hostname]));
  }
}

function previewRequestedReplacement(
  snapshot: ClusterSnapshot,
  name: string,
  no: Objection | undefined,
  isOnlyMember: boolean,
): Consequence[] {
  const machine = snapshot.machines.find(({ hostname }) => hostname === name);
  const set = snapshot.sets.find(({ id }) => id === machine?.setId);
  const member = isOnlyMember ? 'only-member' : 'member';
  return no === undefined && machine && set && mayAwaitSuccessor(snapshot, machine)
    ? previewSuccession(name, maxSurgeOf(set))
    : previewReplacement(name, no, machine?.role === 'worker' ? 'worker' : member);
}

export class PreviewDefragmentation extends Query<CheckedPreview> {
  constructor(
    readonly tenantId: string,
    readonly caller: Caller,
    readonly cluster: string,
  ) {
    super();
  }
}

@QueryHandler(PreviewDefragmentation)
export class PreviewDefragmentationHandler implements IQueryHandler<PreviewDefragmentation> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly operations: OperationRepository,
    private readonly inspector: ClusterInspector,
  ) {}

  async execute({ tenantId, caller, cluster: name }: PreviewDefragmentation): Promise<CheckedPreview> {
    const id = await this.work.run(tenantId, async (tx) => {
      const cluster = existing(await this.clusters.find(tx, name), name);
      admitToCluster(caller, { resource: 'control-plane', verb: 'defragment' }, cluster);
      refuse(refuseMaintenance(cluster, await this.operations.findUnfinished(tx, cluster.id, 'defragment')));
      return cluster.id;
    });
    const { snapshot } = existing(await this.inspector.inspect(id), name);
    const members = snapshot.machines.filter(({ role, gone }) => role === 'control-plane' && !gone);
    const blocked = checkDefragmentation(snapshot);
    return { consequences: previewDefragmentation(blocked, members.length), blocked };
  }
}
