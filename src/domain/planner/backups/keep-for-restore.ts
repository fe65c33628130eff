/** Chooses the leaving machines that a restore takes back, because their successors do not exist or do not work. */
import { hasOutage } from '../../machines/machine-outages';
import { controlPlaneSet, type ClusterSnapshot, type MachineView } from '../model/cluster-snapshot';
import { controlPlaneRemovals, stayingControlPlane } from '../observe/etcd/control-plane-removals';
import { answers, isUnfitForRestore } from '../observe/etcd/unfit-for-restore';

/** Returns their request IDs. A machine that was being replaced for a fault is kept only if no other one answers. */
export function chooseKeptForRestore(snapshot: ClusterSnapshot): readonly string[] {
  const isUsable = (machine: MachineView): boolean =>
    answers(machine) && !isUnfitForRestore(snapshot, machine);
  const staying = stayingControlPlane(snapshot).filter(isUsable).length;
  const isFaulty = (machine: MachineView): boolean =>
    hasOutage(machine, 'etcd') &&
    snapshot.remediations.some(({ requestId }) => requestId === machine.requestId);
  return controlPlaneRemovals(snapshot)
    .filter(({ machine }) => isUsable(machine) && (staying === 0 || !isFaulty(machine)))
    .flatMap(({ request }) => request ?? [])
    .filter(({ gateOpenedAt, isAtLostSite }) => gateOpenedAt === undefined && isAtLostSite !== true)
    .slice(0, Math.max(0, (controlPlaneSet(snapshot)?.replicas ?? 0) - staying))
    .map(({ id }) => id);
}
