/** Whether requested or planned work is under way, during which machines are expected to be unhealthy for a while. */
import type { ClusterSnapshot } from '../../model/cluster-snapshot';
import { observeKubernetes } from './observe-kubernetes';
import { isUpgrading } from './observe-talos-versions';

export function hasPlannedWork(snapshot: ClusterSnapshot): boolean {
  const { restore, caRotation } = snapshot.cluster;
  const { open, inFlight } = observeKubernetes(snapshot);
  // Members at two providers keep the old discovery identity, so the move must not wait for that rotation in turn.
  const awaitsMove = caRotation?.workersSwitched === true && snapshot.machines.some((m) => m.keepsRetiring);
  return (
    restore !== undefined ||
    (caRotation !== undefined && !awaitsMove) ||
    open.length + inFlight.length > 0 ||
    snapshot.machines.some(
      (m) => isUpgrading(m) || m.configChange !== undefined || m.repairAsked !== undefined,
    )
  );
}
