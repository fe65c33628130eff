/** Leaves the machines of a lost site behind. */
import type { StepOf } from '../../../domain/planner/model/cluster-step';
import type { Lease } from '../../runtime/lease';
import type { ClusterRows } from '../cluster-rows';
import type { StepTools } from '../step-tools';
import { deleteRecordsOf } from '../membership/execute-discovery';

export async function abandonMachines(
  tools: StepTools,
  { requestIds, because }: StepOf<'AbandonMachines'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const nodeIds = rows.machines
    .filter(({ requestId = '' }) => requestIds.includes(requestId))
    .flatMap(({ history }) => history.nodeId ?? []);
  // A crash after the write must leave no record, and a machine that returns before the write may publish a new one.
  await deleteRecordsOf(tools, rows, nodeIds);
  await tools.store
    .withEvent({ type: 'Warning', reason: 'MachinesAbandoned', message: because })
    .abandonMachines(lease, rows.cluster, { requestIds, nodeIds, at: tools.now() });
  await deleteRecordsOf(tools, rows, nodeIds);
}
