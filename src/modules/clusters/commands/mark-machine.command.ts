import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { decideProtection } from '../../../domain/planner/departure/decide-protection';
import { DomainError } from '../../../domain/shared/errors';
import { AuditLog } from '../../../database/audit-log';
import type { Invocation } from '../../../platform/http/invocation';
import { TenantUnitOfWork, type TenantTx } from '../../../database/tenant-unit-of-work';
import { admitToMachine, type Caller } from '../machines/admit-to-machine';
import { ClusterOperations } from '../cluster-operations';
import type { ClusterMachineRow, ClusterRow } from '../cluster-rows';
import { ClusterRepository } from '../cluster.repository';
import { ClusterMachineRepository } from '../machines/cluster-machine.repository';
import { refuse, refuseLock } from '../evaluate-cluster-actions';
import { existing } from '../existing-cluster';
import { ClusterInspector } from '../ports/cluster-inspector';

const VERBS = { lock: ['lock', 'unlock'], keep: ['keep', 'unkeep'] } as const;

/** Sets or removes a machine's lock, or its exclusion from automatic replacement. Idempotent. */
export class MarkMachine extends Command<ClusterMachineRow> {
  constructor(
    readonly invocation: Invocation,
    readonly caller: Caller,
    readonly cluster: string,
    readonly machine: string,
    readonly kind: 'lock' | 'keep',
    /** Why the machine is locked or excluded from replacement. Undefined removes the lock or exclusion. */
    readonly reason: string | undefined,
  ) {
    super();
  }
}

@CommandHandler(MarkMachine)
export class MarkMachineHandler implements ICommandHandler<MarkMachine> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly machines: ClusterMachineRepository,
    private readonly operations: ClusterOperations,
    private readonly inspector: ClusterInspector,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, caller, kind, reason, ...asked }: MarkMachine): Promise<ClusterMachineRow> {
    const verb = VERBS[kind][reason === undefined ? 1 : 0];
    return this.work.run(invocation.tenantId, async (tx) => {
      const cluster = existing(await this.clusters.lock(tx, asked.cluster), asked.cluster);
      const machine = await this.machines.getByName(tx, cluster.id, asked.machine);
      admitToMachine(caller, { resource: 'cluster-machine', verb }, machine);
      refuseUnlessPossible(cluster, machine, verb);
      const staying = reason === undefined ? machine : await this.keepInService(tx, cluster, machine);
      if (machine.marks.find((mark) => mark.kind === kind)?.reason === reason) {
        return staying;
      }
      const mark = reason === undefined ? null : { by: invocation.actor, at: new Date(), reason };
      const marked = await this.machines.mark(tx, staying, kind, mark);
      if (verb === 'unlock') {
        await this.clusters.requestChanges(tx, cluster.id);
      }
      await this.operations.announce(tx, cluster.id, machine.id);
      await this.audit.allowed(
        tx,
        invocation,
        `machine.${verb}`,
        `cluster/${cluster.name}/machine/${machine.name}`,
        { ...(reason !== undefined && { reason }) },
      );
      return marked;
    });
  }

  /** No wipe can be ordered while the cluster's lock is held, so the decision holds until the mark is stored. */
  private async keepInService(
    tx: TenantTx,
    { id, name }: ClusterRow,
    machine: ClusterMachineRow,
  ): Promise<ClusterMachineRow> {
    const { snapshot } = existing(await this.inspector.inspect(id), name);
    const protection = decideProtection(snapshot, machine.id);
    if (protection.refusal !== undefined) {
      throw protection.refusal;
    }
    return this.machines.withdrawReplacement(tx, machine, protection);
  }
}

function refuseUnlessPossible(cluster: ClusterRow, machine: ClusterMachineRow, verb: string): void {
  if (verb === 'lock') {
    refuse(refuseLock(machine));
  }
  if (verb === 'unlock' && cluster.spec.machines.some((m) => m.machineId === machine.id && m.locked)) {
    throw new DomainError('refused', 'LOCKED_BY_TEMPLATE', `the template locks machine ${machine.name}`);
  }
}
