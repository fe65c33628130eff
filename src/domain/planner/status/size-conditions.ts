/** Builds the cluster conditions for the control plane's size and for unhealthy machines. */
import { isQuorate, votersOf } from '../../quorum/etcd-membership';
import type { ConditionDraft } from '../../shared/condition';
import { counted } from '../../shared/counted';
import {
  controlPlaneSet,
  isInService,
  type ClusterSnapshot,
  type MachineSetView,
  type MachineView,
} from '../model/cluster-snapshot';
import { controlPlaneRemovals, stayingControlPlane } from '../observe/etcd/control-plane-removals';
import { isMachineReady } from '../observe/health/machine-health';
import { observeMembership } from '../observe/etcd/observe-membership';
import { healthProblems, isStartupOverdue } from '../observe/health/unhealthy-machines';
import type { ConditionType, ConditionReason } from '../../shared/condition-names';
import { aliveRequests } from '../observe/supply/observe-requests';
import { runningReplacement } from '../observe/changes/observe-upgrade-replacement';
import { haltedResize, RESIZE_HALTED } from '../observe/changes/standing-failures';

const draft = (
  type: ConditionType,
  status: ConditionDraft['status'],
  reason: ConditionReason,
  message: string,
): ConditionDraft => ({ type, status, reason, message });

const SIZED = 'ControlPlaneSized';

export function sizeCondition(snapshot: ClusterSnapshot): ConditionDraft {
  const halt = haltedResize(snapshot.cluster);
  return halt === undefined
    ? compareSize(snapshot)
    : draft(
        SIZED,
        'False',
        RESIZE_HALTED,
        `${halt.message}; the resize is halted until the next sync or retry`,
      );
}

/** A halted resize wants the size that the control plane has. */
export const isSized = (snapshot: ClusterSnapshot): boolean => compareSize(snapshot).status === 'True';

function compareSize(snapshot: ClusterSnapshot): ConditionDraft {
  const set = controlPlaneSet(snapshot);
  const membership = observeMembership(snapshot);
  if (set === undefined || !membership.known) {
    return draft(SIZED, 'Unknown', 'MembershipUnknown', 'etcd membership is unknown');
  }
  const voters = votersOf(membership.members).length;
  const message = `etcd has ${counted(voters, 'voter')}, ${set.replicas} desired`;
  if (voters < set.replicas) {
    return draft(SIZED, 'False', 'ScalingUp', message);
  }
  if (aliveRequests(snapshot, set.id).some((r) => r.outdated)) {
    return draft(SIZED, 'False', 'Replacing', 'replacing machines with an outdated spec');
  }
  const { request, isRenewal } = runningReplacement(snapshot) ?? {};
  if (request !== undefined) {
    const purpose = isRenewal ? 'renew the control plane' : 'upgrade Talos';
    return draft(SIZED, 'False', 'Replacing', `replacing the machine to ${purpose}`);
  }
  const leaving = controlPlaneRemovals(snapshot).filter((one) => !one.handedOver);
  return voters > set.replicas || leaving.length > 0 || surplusOf(snapshot, set) > 0
    ? draft(SIZED, 'False', 'ScalingDown', `${message}, ${counted(leaving.length, 'machine')} leaving`)
    : draft(SIZED, 'True', 'AsAsked', message);
}

function surplusOf(snapshot: ClusterSnapshot, set: MachineSetView): number {
  const wanted = new Set(set.wantedMachineIds);
  return set.sourceKind === 'machines'
    ? snapshot.machines.filter((m) => m.setId === set.id && !wanted.has(m.id)).length
    : aliveRequests(snapshot, set.id).length - set.replicas;
}

/** Whether the control plane is healthy and changing size as requested. */
export function isScaling(snapshot: ClusterSnapshot): boolean {
  const set = controlPlaneSet(snapshot);
  const membership = observeMembership(snapshot);
  return (
    isInService(snapshot) &&
    set !== undefined &&
    membership.known &&
    isQuorate(membership.members) &&
    compareSize(snapshot).status === 'False' &&
    snapshot.remediations.every((r) => r.setId !== set.id || r.endedAt !== undefined) &&
    healthProblems(snapshot, set).every((a) => !a.overdue && a.machine.history.healthyAt === undefined)
  );
}

/** Whether etcd has grown, and only the Kubernetes components of its new members are still starting. */
export function awaitsNewMembers(snapshot: ClusterSnapshot): boolean {
  const set = controlPlaneSet(snapshot);
  if (set === undefined || !isInService(snapshot) || snapshot.cluster.restore !== undefined) {
    return false;
  }
  const problems = healthProblems(snapshot, set);
  // A machine has no health problem before its first static pod is reported, but it is not ready either.
  const awaited = stayingControlPlane(snapshot).filter(
    (m) => !isMachineReady(m) || problems.some(({ machine }) => machine === m),
  );
  return (
    awaited.length > 0 &&
    awaited.length < set.replicas &&
    snapshot.remediations.every((r) => r.setId !== set.id || r.endedAt !== undefined) &&
    problems.every(({ overdue }) => !overdue) &&
    awaited.every((m) => isNewMember(snapshot, m))
  );
}

const isNewMember = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  machine.history.healthyAt === undefined &&
  machine.facts?.etcd?.leaderId !== undefined &&
  !isStartupOverdue(snapshot, machine, machine.configAppliedAt ?? machine.firstSeenAt);

/** MachinesHealthy does not affect Ready: a control plane can serve while machines are replaced. */
export function machinesCondition(snapshot: ClusterSnapshot): ConditionDraft {
  const type = 'MachinesHealthy';
  const unhealthy = snapshot.sets.flatMap((set) => healthProblems(snapshot, set)).filter((a) => a.overdue);
  const [first] = unhealthy;
  const open = snapshot.remediations.filter((r) => r.endedAt === undefined).map((r) => r.hostname);
  if (first !== undefined) {
    const message = unhealthy.map((a) => `${a.machine.hostname}: ${a.message}`).join('; ');
    return draft(type, 'False', first.reason, message);
  }
  return open.length > 0
    ? draft(type, 'False', 'Remediating', `${open.join(', ')} is being replaced`)
    : draft(type, 'True', 'NoneUnhealthy', 'no machine needs remediation');
}
