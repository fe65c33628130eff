/** Restarts a kubelet so that it registers its Node again. */
import type { StepOf } from '../../../domain/planner/model/cluster-step';
import type { Lease } from '../../runtime/lease';
import type { ClusterRows } from '../cluster-rows';
import { normal } from '../step-events';
import type { StepTools } from '../step-tools';
import { findMachine, targetOf } from '../step-target';
import { nodeNameOf } from '../../../domain/machines/reported-names';

/** Restarts a kubelet whose Node is missing. Kubernetes is asked first, because Talos's Node status may be stale. */
export async function restartKubelet(
  tools: StepTools,
  { machineId, viaMachineId, target: hostname }: StepOf<'RestartKubelet'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { store, nodes, talos, now } = tools;
  const machine = findMachine(rows, machineId);
  const via = await targetOf(tools, rows, findMachine(rows, viaMachineId));
  if ((await nodes.isReady(via, nodeNameOf(machine))) !== undefined) {
    return;
  }
  const message = `${hostname}: the Node is missing; restarting the kubelet to register it`;
  await store
    .withEvent(normal('RegisteringNode', message))
    .recordKubernetes(lease, machineId, { kubeletRestartedAt: now() });
  await talos.restartKubelet(await targetOf(tools, rows, machine));
}
