/** Gives a machine in maintenance mode its first config, and notices when the installation fails. */
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { step, type ClusterStep } from '../model/cluster-step';

/** Talos reboots into maintenance mode when its installer fails, and reports nothing. */
export function installStep(
  { cluster }: ClusterSnapshot,
  machine: MachineView,
  because: string,
): ClusterStep {
  const { id: machineId, hostname, configHash, configRejection, resetSentAt, history } = machine;
  const { configAppliedAt = machine.firstSeenAt } = machine;
  const wasWiped =
    resetSentAt !== undefined ||
    (cluster.restore?.begunAt !== undefined && configAppliedAt <= cluster.restore.begunAt);
  if (configHash === machine.desiredConfigHash && !wasWiped && history.healthyAt === undefined) {
    const earlier = configRejection?.hash === configHash ? (configRejection.failedInstalls ?? 0) : 0;
    const fields = { machineId, count: earlier + 1 };
    return step('RecordFailedInstall', hostname, 'it is back in maintenance mode', fields);
  }
  return step('ApplyConfig', hostname, because, { machineId, mode: 'maintenance' });
}
