import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import { decideProtection } from '../../../domain/planner/departure/decide-protection';
import { previewProtection } from '../../../domain/preview/preview-protection';
import type { ClusterMachineRow } from '../cluster-rows';
import { ClusterRepository } from '../cluster.repository';
import { refuse, refuseLock } from '../evaluate-cluster-actions';
import { existing } from '../existing-cluster';
import { admitToMachine, type Caller } from '../machines/admit-to-machine';
import { ClusterMachineRepository } from '../machines/cluster-machine.repository';
import { ClusterInspector } from '../ports/cluster-inspector';
import type { Consequence } from '../../../domain/shared/consequence';

interface ProtectionPreview {
  readonly machine: ClusterMachineRow;
  readonly consequences: readonly Consequence[];
}

/** Previews a machine's lock or protection, with the same checks as the real request. */
export class PreviewProtection extends Query<ProtectionPreview> {
  constructor(
    readonly tenantId: string,
    readonly caller: Caller,
    readonly cluster: string,
    readonly machine: string,
    readonly verb: 'lock' | 'keep',
  ) {
    super();
  }
}

@QueryHandler(PreviewProtection)
export class PreviewProtectionHandler implements IQueryHandler<PreviewProtection> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly machines: ClusterMachineRepository,
    private readonly inspector: ClusterInspector,
  ) {}

  async execute({ tenantId, caller, verb, ...asked }: PreviewProtection): Promise<ProtectionPreview> {
    const machine = await this.work.run(tenantId, async (tx) => {
      const { id } = existing(await this.clusters.find(tx, asked.cluster), asked.cluster);
      return this.machines.getByName(tx, id, asked.machine);
    });
    admitToMachine(caller, { resource: 'cluster-machine', verb }, machine);
    refuse(verb === 'lock' ? refuseLock(machine) : undefined);
    const { snapshot } = existing(await this.inspector.inspect(machine.clusterId), asked.cluster);
    const protection = decideProtection(snapshot, machine.id);
    if (protection.refusal !== undefined) {
      throw protection.refusal;
    }
    return { machine, consequences: previewProtection(snapshot, machine.name, protection) };
  }
}
