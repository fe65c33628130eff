/** Whether requested or planned work is under way, during which machines are expected to be unhealthy for a while. */
import type { ClusterSnapshot } from '../../model/cluster-snapshot';
import { hasFailedCheck } from './failed-checks';
import { observeKubernetes } from './observe-kubernetes';
import { isUpgrading } from './observe-talos-versions';
import { isDepartureUnderWay } from '../../../machines/departure';
import { mustLeaveFirst } from './leaving-in-rotation';
import { behind } from './observe-rotation';
import { runningReplacement } from './observe-upgrade-replacement';
import { isKubernetesLeftWaiting } from './given-up';
import { requestedKubernetesHold } from './requested-hold';

export function hasPlannedWork(snapshot: ClusterSnapshot): boolean {
  const { restore, caRotation } = snapshot.cluster;
  // Members at two providers keep the old discovery identity, so the move must not wait for that rotation in turn.
  const awaitsMove = caRotation?.workersSwitched === true && snapshot.machines.some((m) => m.keepsRetiring);
  const awaitsRemoval =
    caRotation?.turnsLeft === undefined &&
    behind(snapshot).some((m) => mustLeaveFirst(snapshot, m) || m.departure.state === 'Stranded');
  return (
    restore !== undefined ||
    runningReplacement(snapshot) !== undefined ||
    (caRotation !== undefined && !awaitsMove && !awaitsRemoval) ||
    isUpgradingKubernetes(snapshot) ||
    snapshot.machines.some(
      (m) =>
        !isDepartureUnderWay(m.departure) &&
        (isUpgrading(m) || m.configChange !== undefined || m.repairAsked !== undefined),
    )
  );
}

/** An upgrade that is halted or aborted, or that has only locked machines left, may stay open for ever. */
function isUpgradingKubernetes(snapshot: ClusterSnapshot): boolean {
  const { open, inFlight, failed } = observeKubernetes(snapshot);
  const due = open.filter(({ machine }) => !machine.locked);
  const holdsOnlyWorkers =
    hasFailedCheck(snapshot, 'Kubernetes') && due.every(({ machine }) => machine.role === 'worker');
  const hasStopped =
    failed.length > 0 ||
    isKubernetesLeftWaiting(snapshot) ||
    requestedKubernetesHold(snapshot)?.kind === 'aborted';
  return inFlight.length > 0 || (due.length > 0 && !holdsOnlyWorkers && !hasStopped);
}
