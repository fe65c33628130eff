import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { AuditLog } from '../../../database/audit-log';
import type { Invocation } from '../../../platform/http/invocation';
import { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import { admitToForcedEnd, type Caller } from '../machines/admit-to-machine';
import { ClusterOperations } from '../cluster-operations';
import type { ClusterMachineRow } from '../cluster-rows';
import { ClusterRepository } from '../cluster.repository';
import { ClusterMachineRepository } from '../machines/cluster-machine.repository';
import { existing } from '../existing-cluster';
import { awaitsDrain, refuseUnlessForceable } from '../../../domain/planner/status/refuse-forced-end';

/**
 * Deletes a stuck machine's record without waiting for its provider; the machine may still exist. With `destroy`, it
 * approves a deletion for which the provider wants a person's word. If the removal waits for its drain, it skips only that.
 */
export class ForceEnd extends Command<ClusterMachineRow> {
  constructor(
    readonly invocation: Invocation,
    readonly caller: Caller,
    readonly cluster: string,
    readonly machine: string,
    readonly reason: string,
    readonly destroy: boolean,
  ) {
    super();
  }
}

@CommandHandler(ForceEnd)
export class ForceEndHandler implements ICommandHandler<ForceEnd> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly machines: ClusterMachineRepository,
    private readonly operations: ClusterOperations,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, caller, reason, destroy, ...asked }: ForceEnd): Promise<ClusterMachineRow> {
    return this.work.run(invocation.tenantId, async (tx) => {
      const cluster = existing(await this.clusters.lock(tx, asked.cluster), asked.cluster);
      const machine = await this.machines.getByName(tx, cluster.id, asked.machine);
      admitToForcedEnd(caller, cluster, machine);
      const skipsDrain = !destroy && awaitsDrain(cluster, machine);
      const kind = skipsDrain ? 'skip-drain' : 'end';
      // An approval expires, so it can be repeated.
      if (!destroy && machine.marks.some((mark) => mark.kind === kind && mark.isOverride !== true)) {
        return machine;
      }
      refuseUnlessForceable(cluster, machine, destroy);
      const mark = {
        by: invocation.actor,
        at: new Date(),
        reason,
        ...(destroy && { isOverride: true as const }),
      };
      const marked = await this.machines.mark(tx, machine, kind, mark);
      await this.operations.announce(tx, cluster.id, machine.id);
      await this.audit.allowed(
        tx,
        invocation,
        'machine.force-end',
        `cluster/${cluster.name}/machine/${machine.name}`,
        { reason, ...(destroy && { destroy }), ...(skipsDrain && { skipsDrain }) },
      );
      return marked;
    });
  }
}
