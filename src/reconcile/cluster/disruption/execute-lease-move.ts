/** Restarts the holder of a leader lease, so that a changed member can take it. */
import { nodeNameOf } from '../../../domain/machines/reported-names';
import type { StepOf } from '../../../domain/planner/model/cluster-step';
import type { Lease } from '../../runtime/lease';
import type { ClusterRows } from '../cluster-rows';
import { normal } from '../step-events';
import { findMachine, targetOf } from '../step-target';
import type { StepTools } from '../step-tools';

/** The move is recorded first, so that their number is bounded and the restart does not count as a crash. */
export async function moveLease(
  tools: StepTools,
  { machineId, forMachineId, component, containerId, process, count, because }: StepOf<'MoveLease'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { store, talos, now } = tools;
  const holder = findMachine(rows, machineId);
  const at = now();
  const earlier = findMachine(rows, forMachineId).kubernetes?.leaseMoves;
  await store.recordKubernetes(lease, forMachineId, {
    leaseMoves: { ...earlier, [component]: { count, process, at } },
  });
  await store
    .withEvent(normal('MovingLease', `${holder.hostname}: restarting ${component}, because ${because}`))
    .recordKubernetes(lease, machineId, {
      restarted: { ...holder.kubernetes?.restarted, [component]: { id: containerId, at } },
    });
  const container = { component, nodeName: nodeNameOf(holder), id: containerId };
  await talos.restartContainer(await targetOf(tools, rows, holder), container);
}
