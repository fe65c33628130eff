/** Finds the machines that still hold the etcd that a restore replaces. */
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { hasConfig } from './machine-health';

/** The actor recorded for a restore that remediation started. */
export const REBUILD_ACTOR = 'platform';

/** Whether the etcd that a restore replaces may still run. A newly configured control-plane machine would join it. */
export function mayOldEtcdRun(snapshot: ClusterSnapshot): boolean {
  const { restore } = snapshot.cluster;
  return restore !== undefined && (restore.begunAt === undefined || unwipedMachines(snapshot).length > 0);
}

/** Lists the machines that may still run the etcd that a restore replaces, including those being removed. */
export function unwipedMachines({ cluster, machines }: ClusterSnapshot): readonly MachineView[] {
  const begunAt = cluster.bootstrappedAt === undefined ? cluster.restore?.begunAt : undefined;
  return begunAt === undefined
    ? []
    : machines.filter(
        (m) =>
          m.role === 'control-plane' &&
          !m.gone &&
          hasConfig(m) &&
          (m.configAppliedAt ?? m.firstSeenAt) <= begunAt &&
          m.facts?.contact !== 'maintenance',
      );
}
