/** Builds a cluster's conditions. They are `Unknown` until observed, and `Ready` summarizes the control plane's. */
import { isTalosDown, servesKubernetes } from '../../machines/machine-outages';
import { isQuorate, headcount, learnersOf } from '../../quorum/etcd-membership';
import type { ConditionDraft, ConditionStatus } from '../../shared/condition';
import { counted } from '../../shared/counted';
import { formatTime } from '../../shared/format-time';
import {
  controlPlaneSet,
  type ClusterSnapshot,
  type MachineSetView,
  type MachineView,
} from '../model/cluster-snapshot';
import { diskSpaceConditions } from './disk-space-conditions';
import { backupConditions } from '../backups/backup-conditions';
import { caRotationConditions } from '../config/plan-ca-rotation';
import { admissionConditions } from './admission-conditions';
import { availableCondition } from './available-condition';
import { kubernetesUpgradeCondition } from '../upgrades/kubernetes-condition';
import { detectQuorumLoss, describeLoss } from '../observe/etcd/quorum-loss';
import { machinesCondition, sizeCondition } from './size-conditions';
import { awaitedLeaders } from '../observe/health/awaited-leaders';
import { provesQuorum } from '../observe/health/is-available';
import { isMachineReady } from '../observe/health/machine-health';
import { OUT_OF_MEMORY, OVERLOADED, overloadedMachines } from '../observe/health/observe-overload';
import { discoveryCondition } from '../membership/plan-affiliate-cleanup';
import { bootstrapManifestConditions } from '../manifests/plan-bootstrap-manifests';
import { manifestConditions } from '../manifests/plan-manifests';
import { observeMembership } from '../observe/etcd/observe-membership';
import { configAccepted, configUpToDate } from '../config/config-conditions';
import type { ConditionType, ConditionReason } from '../../shared/condition-names';
import { agentRolloutConditions } from '../manifests/agent-rollout';
import { directRoutesConditions } from './direct-routes-condition';
import { konnectivityConditions } from './konnectivity-condition';
import { workloadNetworkCondition } from './workload-network-condition';
import { describeNoSpace } from '../etcd/plan-space-recovery';
import { isOutOfSpace } from '../observe/etcd/observe-etcd-space';
import { autoscalingConditions, awaitedWorkers } from '../autoscaling/autoscaling-condition';
import { activeMachines, leavingMembers } from '../observe/supply/member-machines';
import { aliveRequests } from '../observe/supply/observe-requests';
import { volumeConditions } from './volume-status';
import { isBeingRemoved } from '../observe/supply/read-departure';
import { judgeTalos } from '../observe/changes/judge-talos';
import { describeInstalledImage } from './describe-installed-image';
import { renewalConditions } from './renewal-condition';

const draft = (
  type: ConditionType,
  status: ConditionStatus,
  reason: ConditionReason,
  message: string,
): ConditionDraft => ({
  type,
  status,
  reason,
  message,
});

export function clusterConditions(snapshot: ClusterSnapshot): ConditionDraft[] {
  const parts = [
    provisionedCondition(snapshot),
    configuredCondition(snapshot),
    bootstrappedCondition(snapshot),
    etcdCondition(snapshot),
    apiServerCondition(snapshot),
    controlPlaneCondition(snapshot),
  ];
  const isSeen = activeMachines(snapshot).some(({ facts }) => facts?.contact === 'configured');
  // These conditions are true if no machine contradicts them, which means nothing while none is reachable.
  const ifSeen = (condition: ConditionDraft): ConditionDraft =>
    isSeen || condition.status !== 'True'
      ? condition
      : draft(condition.type, 'Unknown', 'NotSeenYet', 'no machine is reachable');
  return [
    readyCondition(parts),
    availableCondition(snapshot),
    ...parts,
    workersCondition(snapshot),
    ...autoscalingConditions(snapshot),
    ...konnectivityConditions(snapshot),
    ...agentRolloutConditions(snapshot),
    workloadNetworkCondition(snapshot),
    ...directRoutesConditions(snapshot),
    ...admissionConditions(snapshot),
    configAccepted(snapshot),
    ...[talosCondition(snapshot), configUpToDate(snapshot), kubernetesUpgradeCondition(snapshot)].map(ifSeen),
    ...bootstrapManifestConditions(snapshot),
    sizeCondition(snapshot),
    ...renewalConditions(snapshot),
    ifSeen(machinesCondition(snapshot)),
    ...volumeConditions(snapshot),
    ...diskSpaceConditions(snapshot),
    discoveryCondition(snapshot),
    ...backupConditions(snapshot),
    ...manifestConditions(snapshot),
    ...caRotationConditions(snapshot),
  ];
}

/** The Ready condition takes its status and reason from the first of its parts that is not True. */
function readyCondition(parts: readonly ConditionDraft[]): ConditionDraft {
  const blocking = parts.find((c) => c.status !== 'True');
  return blocking === undefined
    ? draft('Ready', 'True', 'ControlPlaneReady', 'the control plane is ready')
    : draft('Ready', blocking.status, blocking.reason, blocking.message);
}

function controlPlaneMachines(snapshot: ClusterSnapshot): {
  machines: readonly MachineView[];
  replicas: number;
} {
  const set = controlPlaneSet(snapshot);
  return {
    machines: activeMachines(snapshot).filter((m) => m.setId === set?.id),
    replicas: set?.replicas ?? 0,
  };
}

function provisionedCondition(snapshot: ClusterSnapshot): ConditionDraft {
  const { machines, replicas } = controlPlaneMachines(snapshot);
  const type = 'MachinesProvisioned';
  const message = `${machines.length < replicas ? 'creating control-plane machines' : 'all control-plane machines exist'} (${machines.length}/${replicas})`;
  const isStuck = snapshot.requests.some((r) => r.givenUp && !isBeingRemoved(r));
  return machines.length >= replicas && replicas > 0
    ? draft(type, 'True', 'AllMachinesExist', message)
    : draft(type, 'False', isStuck ? 'ProvisioningFailed' : 'WaitingForMachines', message);
}

function configuredCondition(snapshot: ClusterSnapshot): ConditionDraft {
  const { machines, replicas } = controlPlaneMachines(snapshot);
  const configured = machines.filter((m) => m.installation === 'ConfigApplied').length;
  const message = `${configured} of ${counted(replicas, 'control-plane machine is configured', 'control-plane machines are configured')}`;
  return configured >= replicas && replicas > 0
    ? draft('ConfigApplied', 'True', 'AllConfigured', message)
    : draft('ConfigApplied', 'False', 'WaitingForConfig', message);
}

function talosCondition(snapshot: ClusterSnapshot): ConditionDraft {
  const condition = judgeTalos(snapshot);
  const [installed] = snapshot.machines.flatMap((m) => describeInstalledImage(snapshot, m) ?? []);
  return installed === undefined
    ? condition
    : { ...condition, message: `${condition.message}; ${installed}` };
}

function bootstrappedCondition(snapshot: ClusterSnapshot): ConditionDraft {
  const { cluster } = snapshot;
  if (cluster.restore !== undefined && cluster.bootstrappedAt === undefined) {
    const message = `etcd is being restored to the backup from ${formatTime(cluster.restore.takenAt)}`;
    return draft('Bootstrapped', 'False', 'Restoring', message);
  }
  if (cluster.bootstrappedAt !== undefined || observeMembership(snapshot).known) {
    return draft('Bootstrapped', 'True', 'Bootstrapped', 'etcd has been bootstrapped');
  }
  return cluster.bootstrapMachineId === undefined
    ? draft('Bootstrapped', 'False', 'WaitingForFirstMachine', 'no machine is ready to bootstrap etcd yet')
    : draft('Bootstrapped', 'False', 'Bootstrapping', 'bootstrapping etcd on the first machine');
}

function describeUnknownEtcd(snapshot: ClusterSnapshot, reason: string): string {
  if (reason !== 'no-answer') {
    return 'the members do not agree on the member list';
  }
  const { machines } = controlPlaneMachines(snapshot);
  return machines.length > 0 && machines.every(({ facts }) => facts !== undefined && isTalosDown(facts))
    ? "the Talos API does not answer, so etcd's state is unknown"
    : 'no etcd member is reachable';
}

function etcdCondition(snapshot: ClusterSnapshot): ConditionDraft {
  const type = 'EtcdHealthy';
  const membership = observeMembership(snapshot);
  const loss = detectQuorumLoss(snapshot);
  if (loss !== undefined) {
    return draft(type, 'False', 'Lost', describeLoss(snapshot, loss));
  }
  if (isOutOfSpace(snapshot)) {
    return draft(type, 'False', 'NoSpace', describeNoSpace(snapshot));
  }
  if (!membership.known) {
    return snapshot.cluster.bootstrappedAt === undefined
      ? draft(type, 'False', 'NotBootstrapped', 'etcd is not bootstrapped')
      : draft(type, 'Unknown', 'MembershipUnknown', describeUnknownEtcd(snapshot, membership.reason));
  }
  const { replicas } = controlPlaneMachines(snapshot);
  const { n, healthy, quorum } = headcount(membership.members);
  const learners = learnersOf(membership.members).length;
  const unknown = membership.members.filter((one) => !one.isLearner && one.health === 'unknown').length;
  const message = [
    `${healthy}/${n} members healthy`,
    ...(unknown > 0 ? [`${unknown} unknown`] : []),
    ...(healthy < n ? [`${quorum} needed for quorum`] : []),
    ...(learners > 0 ? [`${learners} joining`] : []),
    ...(n === replicas ? [] : [`${replicas} desired`]),
  ].join(', ');
  if (!isQuorate(membership.members) && !snapshot.machines.some(provesQuorum)) {
    return draft(type, 'False', 'QuorumLost', message);
  }
  if (n < replicas) {
    return draft(type, 'False', 'WaitingForMembers', message);
  }
  return healthy === n
    ? draft(type, 'True', 'AllMembersHealthy', message)
    : draft(type, 'False', 'MembersUnhealthy', message);
}

function apiServerCondition(snapshot: ClusterSnapshot): ConditionDraft {
  const { machines, replicas } = controlPlaneMachines(snapshot);
  const answering = machines.filter(({ facts }) => facts !== undefined && servesKubernetes(facts)).length;
  const message = `the Kubernetes API is available on ${answering} of ${counted(replicas, 'machine')}`;
  if (answering >= replicas && replicas > 0) {
    return draft('APIServerAvailable', 'True', 'Answers', message);
  }
  // While the SideroLink server is down, a probe says nothing about its machine.
  const unobserved = machines.filter(
    ({ facts }) => facts?.link === 'Unknown' && !servesKubernetes(facts),
  ).length;
  if (unobserved > 0 && answering + unobserved >= replicas) {
    const unknown = `the state of the Kubernetes API is unknown on ${unobserved} of ${counted(replicas, 'machine')}`;
    return draft('APIServerAvailable', 'Unknown', 'NotSeenYet', unknown);
  }
  return overloadedMachines(snapshot).length > 0
    ? draft('APIServerAvailable', 'False', OVERLOADED, `${message}: ${OUT_OF_MEMORY}`)
    : draft('APIServerAvailable', 'False', answering > 0 ? 'PartlyAvailable' : 'NotAvailable', message);
}

function controlPlaneCondition(snapshot: ClusterSnapshot): ConditionDraft {
  const { machines, replicas } = controlPlaneMachines(snapshot);
  const ready = machines.filter(isMachineReady).length;
  const message = `${ready} of ${counted(replicas, 'control-plane machine is', 'control-plane machines are')} ready`;
  if (ready < replicas || replicas === 0) {
    return draft('ControlPlaneReady', 'False', 'WaitingForMachines', message);
  }
  const awaited = awaitedLeaders(snapshot).join(' and ');
  return awaited === ''
    ? draft('ControlPlaneReady', 'True', 'AllMachinesReady', message)
    : draft('ControlPlaneReady', 'False', 'WaitingForLeaders', `waiting for ${awaited} to elect a leader`);
}

/** Whether all workers are ready, ignoring listed machines that were never seen or belong to another cluster. */
export function areWorkersComplete(snapshot: ClusterSnapshot): boolean {
  const workerSets = new Set(snapshot.sets.filter((set) => set.role === 'worker').map((set) => set.id));
  const wanted = snapshot.sets.reduce(
    (sum, set) =>
      sum + (workerSets.has(set.id) ? awaitedWorkers(snapshot, set) - countDeferred(snapshot, set) : 0),
    0,
  );
  const unavailable = snapshot.wanted.filter(
    (w) => workerSets.has(w.setId) && (w.availability === 'absent' || w.availability === 'taken'),
  ).length;
  const ready = activeMachines(snapshot).filter((m) => workerSets.has(m.setId) && isMachineReady(m)).length;
  return ready >= wanted - unavailable;
}

/** Counts the successors that a pool without surge or spare quota can request only after a leaving worker has gone. */
function countDeferred(snapshot: ClusterSnapshot, set: MachineSetView): number {
  const leaving = leavingMembers(snapshot).filter((m) => m.setId === set.id && m.requestId !== undefined);
  return Math.min(
    leaving.length,
    Math.max(0, awaitedWorkers(snapshot, set) - aliveRequests(snapshot, set.id).length),
  );
}

function workersCondition(snapshot: ClusterSnapshot): ConditionDraft {
  const sets = snapshot.sets.filter((set) => set.role === 'worker');
  const wanted = sets.reduce((sum, set) => sum + awaitedWorkers(snapshot, set), 0);
  const ready = activeMachines(snapshot).filter((m) => m.role === 'worker' && isMachineReady(m)).length;
  return ready >= wanted
    ? draft(
        'WorkersReady',
        'True',
        wanted === 0 ? 'NoWorkers' : 'AllWorkersReady',
        `${ready} of ${wanted} workers are ready`,
      )
    : draft('WorkersReady', 'False', 'WaitingForWorkers', `${ready} of ${wanted} workers are ready`);
}
