/** Finds the machines that still hold the etcd that a restore replaces. */
import { nodeNameOf, reportedHostname } from '../../../machines/reported-names';
import { requestOf, type ClusterSnapshot, type MachineView } from '../../model/cluster-snapshot';
import { hasConfig } from '../health/machine-health';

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

/**
 * Whether the restore has told a machine to wipe itself, or has given one up. A reset call that failed may have arrived
 * all the same.
 */
export function hasWipeBegun({ cluster, machines, requests }: ClusterSnapshot): boolean {
  const begunAt = cluster.restore?.begunAt;
  const mayBeWiped = ({ role, requestId, resetSentAt, resetAttempts }: MachineView): boolean => {
    const sentAt = resetAttempts?.lastAt ?? resetSentAt ?? requestOf({ requests }, requestId)?.gateOpenedAt;
    return role === 'control-plane' && sentAt !== undefined && begunAt !== undefined && sentAt >= begunAt;
  };
  return machines.some(mayBeWiped);
}

/** The lost machine that its provider must destroy before an automatic rebuild begins. */
export function findUnfenced({ cluster, machines }: ClusterSnapshot): MachineView | undefined {
  const replaces = cluster.restore?.replaces;
  return machines.find((m) => replaces !== undefined && m.requestId === replaces && m.destroyed !== true);
}

/**
 * Whether the etcd that `member` reports came from the backup. A new machine joins the previous etcd instead if a
 * machine that its provider reported destroyed is still running.
 */
export function isRestoredEtcd({ cluster, machines }: ClusterSnapshot, member: MachineView): boolean {
  const { begunAt, formerNodes = [] } = cluster.restore ?? {};
  // Member IDs cannot tell the two apart: etcd derives them from addresses, which a restore may keep.
  const reinstalled = machines
    .filter((m) => m.id === cluster.bootstrapMachineId || !m.gone || isConfiguredSince(m, begunAt))
    .flatMap((m) => [reportedHostname(m), nodeNameOf(m)]);
  const survivors = (member.facts?.etcd?.members ?? []).filter(
    ({ hostname }) => formerNodes.includes(hostname) && !reinstalled.includes(hostname),
  );
  return cluster.bootstrapSentAt !== undefined && survivors.length === 0;
}

const isConfiguredSince = ({ configAppliedAt }: MachineView, at: Date | undefined): boolean =>
  configAppliedAt !== undefined && at !== undefined && configAppliedAt > at;
