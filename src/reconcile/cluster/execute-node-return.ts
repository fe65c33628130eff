/** Has a machine register its Node again. */
import type { ClusterStep } from '../../domain/planner/cluster-step';
import type { Lease } from '../runtime/lease';
import type { ClusterRows } from './cluster-rows';
import { normal } from './execute-config';
import type { StepTools } from './execute-step';
import { findMachine, targetOf } from './step-target';
import { nodeNameOf } from '../../domain/machine/reported-names';

/** Kubernetes itself is asked first: what Talos tells of it may be old. */
export async function restartKubelet(
  tools: StepTools,
  { machineId, viaMachineId, target: hostname }: Extract<ClusterStep, { type: 'RestartKubelet' }>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { store, nodes, talos, now } = tools;
  const machine = findMachine(rows, machineId);
  const via = await targetOf(tools, rows, findMachine(rows, viaMachineId));
  if ((await nodes.isReady(via, nodeNameOf(machine))) !== undefined) {
    return;
  }
  const message = `${hostname}: its Node is gone; its kubelet starts anew, which registers it`;
  await store
    .telling(normal('RegisteringNode', message))
    .recordKubernetes(lease, machineId, { kubeletRestartedAt: now() });
  await talos.restartKubelet(await targetOf(tools, rows, machine));
}
