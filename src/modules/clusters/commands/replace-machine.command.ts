import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { OperationRepository, type OperationRow } from '../../operations/operation.repository';
import { AuditLog } from '../../../database/audit-log';
import type { Invocation } from '../../../platform/http/invocation';
import { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import { admitToMachine, type Caller } from '../machines/admit-to-machine';
import { ClusterOperations } from '../cluster-operations';
import type { ClusterMachineRow } from '../cluster-rows';
import { ClusterRepository } from '../cluster.repository';
import { ClusterMachineRepository } from '../machines/cluster-machine.repository';
import { existing } from '../existing-cluster';
import { OperatorNotices } from '../operator-notices';
import { findCompeting, refuseUnlessReplaceable } from '../../../domain/planner/status/refuse-replacement';
import { refuse } from '../evaluate-cluster-actions';

/**
 * Requests a machine's replacement. All checks of automatic remediation apply except the health timeout; a refusal
 * fails the operation. Repeating the request returns the same operation.
 */
export class ReplaceMachine extends Command<OperationRow> {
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

@CommandHandler(ReplaceMachine)
export class ReplaceMachineHandler implements ICommandHandler<ReplaceMachine> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly machines: ClusterMachineRepository,
    private readonly operations: ClusterOperations,
    private readonly repository: OperationRepository,
    private readonly notices: OperatorNotices,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, caller, reason, ...asked }: ReplaceMachine): Promise<OperationRow> {
    return this.work.run(invocation.tenantId, async (tx) => {
      const cluster = existing(await this.clusters.lock(tx, asked.cluster), asked.cluster);
      const machine = await this.machines.getByName(tx, cluster.id, asked.machine);
      admitToMachine(caller, { resource: 'cluster-machine', verb: 'remediate' }, machine);
      const unfinished = await this.repository.listUnfinished(tx, cluster.id, 'remediate');
      const replacements = await this.machines.readReplacements(tx, cluster.id, unfinished);
      const running = unfinished.find(({ machineId }) => machineId === machine.id);
      if (running !== undefined && isAsked(machine)) {
        return running;
      }
      refuse(refuseUnlessReplaceable(cluster, machine, replacements));
      await this.machines.mark(tx, machine, 'replace', { by: invocation.actor, at: new Date(), reason });
      const supersedes = findCompeting(cluster, machine, replacements).running.map(({ id }) => id);
      const operation = await this.operations.startReplacement(
        tx,
        cluster,
        { machineId: machine.id, supersedes },
        invocation.actor,
      );
      await this.notices.post(tx, caller, cluster.id, `requested the replacement of ${machine.name}`, reason);
      await this.audit.allowed(
        tx,
        invocation,
        'machine.remediate',
        `cluster/${cluster.name}/machine/${machine.name}`,
        { reason, operation: operation.id },
      );
      return operation;
    });
  }
}

const isAsked = ({ marks }: ClusterMachineRow): boolean => marks.some(({ kind }) => kind === 'replace');
