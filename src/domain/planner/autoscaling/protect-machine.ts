/** Which machines the autoscaler must leave alone. */
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { isMachineReady } from '../observe/health/machine-health';
import { isUpgrading } from '../observe/changes/observe-talos-versions';

/** Why the autoscaler must not remove the machine; undefined if it may. */
export function whyProtected(
  { remediations, sets }: ClusterSnapshot,
  machine: MachineView,
): string | undefined {
  if (machine.locked) {
    return 'it is locked';
  }
  if (machine.kept !== undefined) {
    return 'it is excluded from replacement';
  }
  if (
    sets.some(({ id, volumeHolders }) => id === machine.setId && volumeHolders?.includes(machine.hostname))
  ) {
    return 'it holds a claimed local volume';
  }
  if (machine.departure.state === 'Returning') {
    return 'it is returning to service';
  }
  if (
    isUpgrading(machine) ||
    (machine.drain ?? machine.configChange ?? machine.kubernetes.sent) !== undefined
  ) {
    return 'it is being upgraded or reconfigured';
  }
  const isInRepair =
    (machine.replacementAsked ?? machine.repairAsked) !== undefined ||
    remediations.some((r) => r.replacementRequestId === machine.requestId && r.endedAt === undefined);
  return isInRepair || machine.gone || !isMachineReady(machine)
    ? 'it is starting or being repaired'
    : undefined;
}

/** Why no pool of the cluster may be scaled now; undefined if they may. */
export function whyHeld({ cluster }: ClusterSnapshot): string | undefined {
  const holds = [
    [cluster.deleteRequestedAt, 'the cluster is being deleted'],
    [cluster.pause, 'the cluster is paused'],
    [cluster.freeze, 'platform operators froze changes'],
    [cluster.recovery, 'the cluster waits for an operator after a restore of the platform'],
    [cluster.restore, 'the cluster is being restored'],
  ] as const;
  return holds.find(([hold]) => hold !== undefined)?.[1];
}
