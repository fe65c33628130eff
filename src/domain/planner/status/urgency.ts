/** Decides whether a cluster's work may wait for that of other clusters. */
import type { ClusterPlan } from '../model/cluster-plan';
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import type { ClusterStep } from '../model/cluster-step';
import type { Urgency } from '../model/plan';
import { isUpgrading } from '../observe/changes/observe-talos-versions';
import { observeMembership } from '../observe/etcd/observe-membership';
import { isMachineReady } from '../observe/health/machine-health';
import { hasOpenOutage } from './open-outage';

/** These begin an upgrade or a renewal, before the cluster's state shows it. */
const UPGRADE_STEPS: readonly ClusterStep['type'][] = [
  'BeginUpgradeReplacement',
  'PullImages',
  'RebootForRenewal',
  'UpgradeComponent',
  'UpgradeTalos',
];

/** A running cluster's upkeep and its autoscaler do not wait with its upgrade. */
const URGENT_STEPS: readonly ClusterStep['type'][] = [
  'ApproveServingCertificates',
  'BeginEtcdUpkeep',
  'CompactEtcd',
  'DefragmentEtcd',
  'DisarmEtcdAlarm',
  'EndEtcdUpkeep',
  'ResizeRequestSet',
  'CreateRequests',
];

/** A queued upgrade is planned again after this time, in case other work has become due. */
const QUEUED_RESYNC_MS = 10 * 60_000;

/** While the upgrade of an available cluster with only ready machines is queued, the probes of an idle cluster are enough. */
export function withUrgency(snapshot: ClusterSnapshot, plan: ClusterPlan): ClusterPlan {
  const urgency = urgencyOf(snapshot, plan);
  const { cluster, machines } = snapshot;
  const isWatched =
    urgency === 'bulk-with-checks' &&
    plan.steps.length > 0 &&
    cluster.wasReady &&
    !hasOpenOutage(snapshot) &&
    plan.verdict.status === 'available' &&
    machines.every((machine) => isMachineReady(machine) && !isUpgrading(machine));
  return { ...plan, urgency, ...(isWatched && { watchedForMs: QUEUED_RESYNC_MS }) };
}

/** Creations, deletions and the upgrades of healthy clusters are bulk work. */
function urgencyOf(snapshot: ClusterSnapshot, { state, steps }: ClusterPlan): Urgency {
  const { wasReady, bootstrappedAt } = snapshot.cluster;
  if (state === 'Deleting') {
    return 'bulk';
  }
  const hasStep = (types: readonly ClusterStep['type'][]): boolean =>
    steps.some(({ type }) => types.includes(type));
  // A hold on a worker's data can be seen only while the worker is up, so its record must not wait in the queue.
  if (hasStep(['RecordDeparture'])) {
    return 'urgent';
  }
  if (!wasReady && state !== 'Ready') {
    return bootstrappedAt === undefined ? 'bulk' : 'bulk-with-checks';
  }
  const isUpgrade = state === 'Upgrading' || hasStep(UPGRADE_STEPS);
  return isUpgrade && !hasStep(URGENT_STEPS) && isHealthy(snapshot) ? 'bulk-with-checks' : 'urgent';
}

function isHealthy(snapshot: ClusterSnapshot): boolean {
  const { cluster, machines, remediations } = snapshot;
  const membership = observeMembership(snapshot);
  return (
    cluster.restore === undefined &&
    membership.known &&
    membership.members.length !== 2 &&
    remediations.every(({ endedAt }) => endedAt !== undefined) &&
    !machines.some(needsCare)
  );
}

/** A worker may be down for its upgrade, but a member may not. */
function needsCare(machine: MachineView): boolean {
  if ((machine.repairAsked ?? machine.replacementAsked) !== undefined) {
    return true;
  }
  return isUpgrading(machine) ? machine.role === 'control-plane' : !isMachineReady(machine);
}
