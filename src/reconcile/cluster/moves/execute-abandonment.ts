/** Leaves the machines of a lost site behind. */
import type { StepOf } from '../../../domain/planner/model/cluster-step';
import { adviseAfterLoss, KEYS_EXPOSED } from '../../../domain/rotation/exposed-keys';
import type { Lease } from '../../runtime/lease';
import type { ClusterRows } from '../cluster-rows';
import { warning } from '../step-events';
import { findMachine, targetOf } from '../step-target';
import type { StepTools } from '../step-tools';
import { deleteRecordsOf } from '../membership/execute-discovery';

export async function abandonMachines(
  tools: StepTools,
  { requestIds, leftRunning, isRecovery, because }: StepOf<'AbandonMachines'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const machines = rows.machines.filter(({ requestId = '' }) => requestIds.includes(requestId));
  const nodeIds = machines.flatMap(({ history }) => history.nodeId ?? []);
  const neverHadKeys = machines.length === 0 && rows.requests.some(({ id }) => requestIds.includes(id));
  const event =
    neverHadKeys || rows.cluster.deleteRequestedAt !== undefined
      ? warning('MachinesAbandoned', because)
      : warning(KEYS_EXPOSED, `${because}. ${adviseAfterLoss(rows.cluster)}`);
  // A crash after the write must leave no record, and a machine that returns before the write may publish a new one.
  await deleteRecordsOf(tools, rows, nodeIds);
  await tools.store
    .withEvent(event)
    .abandonMachines(lease, rows.cluster, { requestIds, nodeIds, leftRunning, isRecovery, at: tools.now() });
  await deleteRecordsOf(tools, rows, nodeIds);
}

/** The attempt is recorded first, because a restore must not be withdrawn once a machine may be stopping for it. */
export async function shutDownMachine(
  tools: StepTools,
  { machineId, target, because, isKept }: StepOf<'ShutDownMachine'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const machine = findMachine(rows, machineId);
  const lastAt = tools.now();
  const message = `${target}: shutting the machine down, because ${because}; it keeps its disk`;
  const store = tools.store.withEvent({ type: 'Warning', reason: 'MachineShutDown', message });
  // A kept machine is wiped later, and must then have all of its attempts.
  await (isKept
    ? store.recordShutDown(lease, machineId, lastAt)
    : store.changeMachine(lease, machineId, {
        resetAttempts: {
          firstAt: machine.resetAttempts?.firstAt ?? lastAt,
          lastAt,
        },
      }));
  await tools.talos.shutDown(await targetOf(tools, rows, machine));
}
