/** Gives a machine in maintenance mode its first config, and notices when the Talos installation fails. */
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { step, type ClusterStep } from '../model/cluster-step';
import { whyNotJoin } from '../../machine/evaluate-join';

/** Talos reboots into maintenance mode when its installer fails before partitioning, and reports nothing. */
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
    return step('RecordFailedInstall', hostname, 'the machine is back in maintenance mode', fields);
  }
  return step('ApplyConfig', hostname, because, { machineId, mode: 'maintenance' });
}

/** Explains why a machine must not be installed with this cluster's config; undefined if it may. */
export function whyNotInstall(
  { cluster: { spec } }: ClusterSnapshot,
  { facts, linked }: MachineView,
): string | undefined {
  return facts?.contact === 'maintenance' && linked !== true && spec.features.diskEncryption
    ? 'disk encryption needs a machine that connects by SideroLink'
    : whyNotJoin(facts, spec.talosVersion);
}
