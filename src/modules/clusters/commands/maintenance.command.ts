import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import type { RequestedRepair } from '../../../domain/machines/repair';
import type { Objection } from '../../../domain/planner/disruption/operator-requests';
import { checkMachineAction } from '../../../domain/planner/status/check-actions';
import { DomainError } from '../../../domain/shared/errors';
import { OperationRepository, type OperationRow } from '../../operations/operation.repository';
import { AuditLog } from '../../../database/audit-log';
import type { Invocation } from '../../../platform/http/invocation';
import { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import { admitToCluster, admitToMachine, type Caller } from '../machines/admit-to-machine';
import { ClusterOperations } from '../cluster-operations';
import { ClusterRepository } from '../cluster.repository';
import { ClusterMachineRepository } from '../machines/cluster-machine.repository';
import { refuse, refuseRepair } from '../evaluate-cluster-actions';
import { existing } from '../existing-cluster';
import { OperatorNotices } from '../operator-notices';
import { ClusterInspector } from '../ports/cluster-inspector';
import { refuseMaintenance } from '../../../domain/clusters/refuse-maintenance';

const REPAIRS: Readonly<Record<RequestedRepair, string>> = {
  'restart-kubelet': 'a kubelet restart on',
  reboot: 'a reboot of',
  'power-cycle': 'a power cycle of',
};

/** Requests a repair of a managed machine. The planner checks it, and a refusal fails the operation. */
export class RepairMachine extends Command<OperationRow> {
  constructor(
    readonly invocation: Invocation,
    readonly caller: Caller,
    readonly cluster: string,
    readonly machine: string,
    readonly kind: RequestedRepair,
    readonly reason: string,
    /** The cluster's name, typed to override the quorum check of a power cycle. */
    readonly override?: string,
  ) {
    super();
  }
}

@CommandHandler(RepairMachine)
export class RepairMachineHandler implements ICommandHandler<RepairMachine> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly machines: ClusterMachineRepository,
    private readonly operations: ClusterOperations,
    private readonly repository: OperationRepository,
    private readonly notices: OperatorNotices,
    private readonly audit: AuditLog,
    private readonly inspector: ClusterInspector,
  ) {}

  async execute(command: RepairMachine): Promise<OperationRow> {
    const { invocation, caller, kind, reason, override, ...asked } = command;
    // The planner withdraws an override if the machine has responded since this time, so it precedes the check.
    const at = new Date();
    const no = override === undefined ? undefined : await this.checkOverride(command);
    return this.work.run(invocation.tenantId, async (tx) => {
      const cluster = existing(await this.clusters.lock(tx, asked.cluster), asked.cluster);
      const machine = await this.machines.getByName(tx, cluster.id, asked.machine);
      admitToMachine(caller, { resource: 'cluster-machine', verb: 'repair' }, machine);
      const running = await this.repository.findUnfinished(tx, cluster.id, 'repair');
      if (
        running !== undefined &&
        machine.marks.some((mark) => mark.kind === kind && (no === undefined || mark.isOverride === true))
      ) {
        return running;
      }
      refuse(refuseMaintenance(cluster, running) ?? refuseRepair(machine));
      if (no !== undefined && no.isOverridable !== true) {
        throw new DomainError('refused', 'ACTION_REFUSED', `this check cannot be overridden: ${no.message}`);
      }
      await this.machines.mark(tx, machine, kind, {
        by: invocation.actor,
        at,
        reason,
        ...(no && { isOverride: true }),
      });
      const operation = await this.operations.start(tx, cluster, 'repair', invocation.actor);
      const risk = no === undefined ? '' : ', and accepted that it may interrupt the Kubernetes API';
      await this.notices.post(
        tx,
        caller,
        cluster.id,
        `requested ${REPAIRS[kind]} ${machine.name}${risk}`,
        reason,
      );
      await this.audit.allowed(
        tx,
        invocation,
        `machine.${kind}`,
        `cluster/${cluster.name}/machine/${machine.name}`,
        { reason, operation: operation.id, ...(no && { overrode: no.reason }) },
      );
      return operation;
    });
  }

  /** Returns the objection to override. Without one the request is an ordinary one, so that it accepts no later risk. */
  private async checkOverride({
    invocation,
    caller,
    override,
    ...asked
  }: RepairMachine): Promise<Objection | undefined> {
    const { id, name } = await this.work.run(invocation.tenantId, async (tx) => {
      const cluster = existing(await this.clusters.find(tx, asked.cluster), asked.cluster);
      admitToCluster(caller, { resource: 'cluster-machine', verb: 'repair' }, cluster);
      return cluster;
    });
    if (override !== name) {
      const violation = {
        path: '/override',
        code: 'FIELD_INVALID',
        reason: 'this is not the name of the cluster',
        remedy: `Set it to ${name}.`,
      };
      throw new DomainError('invalid', 'REQUEST_INVALID', 'the body is not valid', {
        violations: [violation],
      });
    }
    const { snapshot } = existing(await this.inspector.inspect(id), name);
    return checkMachineAction(snapshot, asked.machine, 'power-cycle');
  }
}

/** Requests the defragmentation of a managed etcd. The planner checks it, and a refusal fails the operation. */
export class DefragmentEtcd extends Command<OperationRow> {
  constructor(
    readonly invocation: Invocation,
    readonly caller: Caller,
    readonly cluster: string,
    readonly reason: string,
  ) {
    super();
  }
}

@CommandHandler(DefragmentEtcd)
export class DefragmentEtcdHandler implements ICommandHandler<DefragmentEtcd> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly operations: ClusterOperations,
    private readonly repository: OperationRepository,
    private readonly notices: OperatorNotices,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, caller, cluster: name, reason }: DefragmentEtcd): Promise<OperationRow> {
    return this.work.run(invocation.tenantId, async (tx) => {
      const cluster = existing(await this.clusters.lock(tx, name), name);
      admitToCluster(caller, { resource: 'control-plane', verb: 'defragment' }, cluster);
      const running = await this.repository.findUnfinished(tx, cluster.id, 'defragment');
      if (running !== undefined) {
        return running;
      }
      refuse(refuseMaintenance(cluster, running));
      const request = { by: invocation.actor, at: new Date().toISOString(), reason };
      await this.clusters.requestDefragmentation(tx, cluster.id, request);
      const operation = await this.operations.start(tx, cluster, 'defragment', invocation.actor);
      await this.notices.post(tx, caller, cluster.id, 'requested a defragmentation of etcd', reason);
      await this.audit.allowed(tx, invocation, 'cluster.defragment', `cluster/${name}`, {
        reason,
        operation: operation.id,
      });
      return operation;
    });
  }
}
