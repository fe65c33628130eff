import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { AuditLog } from '../../../database/audit-log';
import type { Invocation } from '../../tenancy/invocation';
import { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import { admitToMachine, type Caller } from '../admit-to-machine';
import { refuseUnlessForceable } from '../check-machine-end';
import { ClusterOperations } from '../cluster-operations';
import type { ClusterMachineRow } from '../cluster-rows';
import { ClusterRepository } from '../cluster.repository';
import { existing, existingMachine } from '../existing-cluster';

/** Deletes a stuck machine's record without waiting for its offline provider. The machine may still exist. */
export class ForceEnd extends Command<ClusterMachineRow> {
  constructor(
    readonly invocation: Invocation,
    readonly caller: Caller,
    readonly cluster: string,
    readonly machine: string,
    readonly reason: string,
  ) {
    super();
  }
}

@CommandHandler(ForceEnd)
export class ForceEndHandler implements ICommandHandler<ForceEnd> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly operations: ClusterOperations,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, caller, reason, ...asked }: ForceEnd): Promise<ClusterMachineRow> {
    return this.work.run(invocation.tenantId, async (tx) => {
      const cluster = existing(await this.clusters.lock(tx, asked.cluster), asked.cluster);
      const found = await this.clusters.findMachineByName(tx, cluster.id, asked.machine);
      const machine = existingMachine(found, asked.machine);
      admitToMachine(caller, { resource: 'cluster-machine', verb: 'force-end' }, machine);
      if (machine.marks.some(({ kind }) => kind === 'end')) {
        return machine;
      }
      refuseUnlessForceable(cluster, machine);
      const mark = { by: invocation.actor, at: new Date(), reason };
      const marked = await this.clusters.mark(tx, machine, 'end', mark);
      await this.operations.announce(tx, cluster.id, machine.id);
      await this.audit.allowed(
        tx,
        invocation,
        'machine.force-end',
        `cluster/${cluster.name}/machine/${machine.name}`,
        { reason },
      );
      return marked;
    });
  }
}
