import { QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { previewForcedEnd, previewReplacement, previewResume } from '../../../domain/preview/dry-run';
import type { Consequence } from '../../../domain/preview/list-consequences';
import { OperationRepository } from '../../operations/operation.repository';
import { TenantUnitOfWork } from '../../tenancy/tenant-unit-of-work';
import { admitToMachine } from '../admit-to-machine';
import { ClusterRepository } from '../cluster.repository';
import { existing, existingMachine } from '../existing-cluster';
import { refuseUnlessForceable, refuseUnlessReplaceable } from '../check-machine-end';
import { PreviewMachineEnd, PreviewResume } from './preview-change.query';

/** A page size large enough for all machines of a cluster. */
const ALL = { size: 10_000, after: undefined };

@QueryHandler(PreviewResume)
export class PreviewResumeHandler implements IQueryHandler<PreviewResume> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
  ) {}

  execute({ tenantId, cluster: name }: PreviewResume): Promise<readonly Consequence[]> {
    return this.work.run(tenantId, async (tx) => {
      const { explain, deleteRequestedAt } = existing(await this.clusters.find(tx, name), name);
      return previewResume(explain.refused ?? [], deleteRequestedAt !== null);
    });
  }
}

@QueryHandler(PreviewMachineEnd)
export class PreviewMachineEndHandler implements IQueryHandler<PreviewMachineEnd> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly operations: OperationRepository,
  ) {}

  execute({ tenantId, caller, verb, ...asked }: PreviewMachineEnd): Promise<readonly Consequence[]> {
    return this.work.run(tenantId, async (tx) => {
      const cluster = existing(await this.clusters.find(tx, asked.cluster), asked.cluster);
      const found = await this.clusters.findMachineByName(tx, cluster.id, asked.machine);
      const machine = existingMachine(found, asked.machine);
      admitToMachine(caller, { resource: 'cluster-machine', verb }, machine);
      const { items } = await this.clusters.listMachines(tx, cluster.id, ALL);
      if (verb === 'remediate') {
        const running = await this.operations.findUnfinished(tx, cluster.id, 'remediate');
        refuseUnlessReplaceable(cluster, machine, running);
        const members = items.filter(({ role }) => role === 'control-plane');
        const isOnlyMember = machine.role === 'control-plane' && members.length === 1;
        return previewReplacement(machine.name, cluster.explain.refused ?? [], isOnlyMember);
      }
      refuseUnlessForceable(cluster, machine);
      return previewForcedEnd({
        machine: machine.name,
        cluster: cluster.name,
        isClusterDeleted: cluster.deleteRequestedAt !== null,
        others: items.length - 1,
      });
    });
  }
}
