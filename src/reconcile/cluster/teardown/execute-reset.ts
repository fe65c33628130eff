/** Wipes a machine. Failed reset calls are recorded too, because the planner gives up only after repeated attempts. */
import type { ResetAttempts } from '../../../domain/planner/model/cluster-snapshot';
import type { Lease } from '../../runtime/lease';
import type { ClusterRows } from '../cluster-rows';
import { normal } from '../step-events';
import { findMachine, targetOf } from '../step-target';
import type { StepTools } from '../step-tools';

/** Partitions that hold a machine's identity and data; without them it comes back in maintenance mode. */
const WIPED_PARTITIONS = ['STATE', 'EPHEMERAL'];
/** Volumes that are directories on EPHEMERAL, unless a VolumeConfig (Talos 1.14+) gives them partitions. */
const MOVABLE_VOLUMES = ['ETCD', 'CRI', 'KUBELET', 'LOG'];

export async function resetMachine(
  tools: StepTools,
  machineId: string,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { store, talos, now } = tools;
  const machine = findMachine(rows, machineId);
  const attempts = (): ResetAttempts => ({ firstAt: machine.resetAttempts?.firstAt ?? now(), lastAt: now() });
  try {
    await talos.reset(await targetOf(tools, rows, machine), {
      wipeLabels: WIPED_PARTITIONS,
      wipeIfDedicated: MOVABLE_VOLUMES,
      reboot: true,
    });
  } catch (error) {
    await store.recordFailedReset(lease, machineId, attempts());
    throw error;
  }
  await store
    .withEvent(normal('MachineReset', `${machine.hostname}: wiping the machine`))
    .recordReset(lease, machineId, attempts());
}
