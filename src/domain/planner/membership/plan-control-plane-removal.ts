/**
 * Removes one machine from a running control plane. It leaves etcd first, as confirmed by its peers; then it is reset
 * and deprovisioned, and its record is deleted. Resumable at any point, and never removes two members at once.
 */
import { hasOutage } from '../../machines/machine-outages';
import { headcount, type Membership } from '../../quorum/etcd-membership';
import { mayRemove, type Verdict } from '../../quorum/check-membership-change';
import { NOTHING, waitFor, type Decision, type Contribution } from '../model/cluster-plan';
import {
  controlPlaneSet,
  isProtected,
  type ClusterSnapshot,
  type MachineRequestView,
  type MachineView,
} from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import { hasConfig, isLeader } from '../observe/health/machine-health';
import { findPeer, pendingChange, refusalOf } from '../disruption/membership-change';
import {
  awaitingWipe,
  awaitsReplacement,
  doomedJoiners,
  blockingControlPlaneRemoval,
  memberOf,
  controlPlaneRemovals,
  type ControlPlaneRemoval,
} from '../observe/etcd/control-plane-removals';
import { observeMembership } from '../observe/etcd/observe-membership';
import {
  planMachineTeardown,
  planRequestTeardown,
  planWipe,
  SHUT_DOWN_AGAIN_MS,
} from '../disruption/plan-machine-teardown';
import { withDrain } from '../disruption/plan-removal-drain';
import { planScaleDown } from './plan-scale-down';
import { withNodeCleanup } from '../disruption/plan-node-cleanup';
import { isBootstrapAbandoned } from '../observe/etcd/observe-bootstrap';
import { mayBeKept } from '../observe/etcd/kept-successors';
import type { Wait } from '../model/wait';
import { isBeingRemoved } from '../observe/supply/read-departure';
import { findServerForRemoval } from '../observe/health/find-api-server';
import { isMemberLeftToPerson, mayLoseVolumesUnasked } from '../observe/supply/repaired-volumes';

/** How long a machine may try to leave etcd by itself before a peer removes its member. */
export const LEAVE_LIMIT_MS = 2 * 60_000;

export function planControlPlaneRemoval(snapshot: ClusterSnapshot): Decision {
  const membership = observeMembership(snapshot);
  const removals = controlPlaneRemovals(snapshot);
  const staying = removals.filter((one) => mayBeMember(snapshot, membership, one));
  const over = removals
    .filter((one) => !staying.includes(one))
    .map((one) => planTeardownAfterLeave(snapshot, one));
  const empty = requestsWithoutMachine(snapshot).map((r) => planRequestTeardown(r, false));
  const followUps = [...over, ...empty].flatMap((p) => p.steps);
  const waiting = [...over, ...empty].flatMap((p) => p.waiting);
  const [underWay] = removals.filter((one) => !one.handedOver);
  if (underWay === undefined) {
    const next = planScaleDown(snapshot, membership);
    return {
      ...next,
      followUps: [...followUps, ...(next.followUps ?? [])],
      waiting: [...waiting, ...next.waiting],
    };
  }
  const next = nextToLeave(snapshot, membership, staying);
  const moving = blockingControlPlaneRemoval(snapshot, membership);
  const holds = moving && `${moving.machine.hostname} is leaving the control plane`;
  return { ...(holds && { holds }), ...next, followUps, waiting: [...waiting, ...next.waiting] };
}

/** Whether the machine may still be an etcd member. With no member list, true unless it was seen to leave. */
function mayBeMember(
  snapshot: ClusterSnapshot,
  membership: Membership,
  { machine, handedOver }: ControlPlaneRemoval,
): boolean {
  const { cluster } = snapshot;
  // etcd may exist as soon as the bootstrap call is sent, before its success is recorded.
  const hasEtcd =
    cluster.bootstrappedAt !== undefined ||
    (cluster.bootstrapSentAt !== undefined && !machine.gone && !isBootstrapAbandoned(snapshot));
  if (handedOver || !hasEtcd || !hasConfig(machine)) {
    return false;
  }
  if (membership.known) {
    return memberOf(membership, machine.id) !== undefined;
  }
  // A machine that left etcd can rejoin until it is wiped.
  const cannotReturn = machine.gone || machine.resetSentAt !== undefined;
  return machine.removal?.leftAt === undefined || !cannotReturn;
}

/** Tears down a machine that is no longer an etcd member. */
function planTeardownAfterLeave(
  snapshot: ClusterSnapshot,
  { machine, request, requestedAt }: ControlPlaneRemoval,
): Contribution {
  const { removal } = machine;
  const isKept = isProtected(machine) && mayBeKept(machine, request);
  if (
    removal?.leftAt === undefined &&
    (hasConfig(machine) || isKept) &&
    request?.gateOpenedAt === undefined
  ) {
    return recordLeft(snapshot, machine);
  }
  if (isKept) {
    return planShutDown(snapshot, machine, 'it has failed, and is protected');
  }
  return isMemberLeftToPerson(machine, request)
    ? planShutDown(snapshot, machine, 'its provider would delete its local volumes')
    : planEnd(snapshot, machine, request, removal?.leftAt ?? requestedAt);
}

function recordLeft(snapshot: ClusterSnapshot, machine: MachineView): Contribution {
  const via = findServerForRemoval(snapshot, machine);
  const fields = {
    machineId: machine.id,
    ...(mayLoseVolumesUnasked(snapshot, machine) && { listsVolumes: via ? { viaMachineId: via.id } : {} }),
  };
  const because = 'the machine is no longer an etcd member';
  return { steps: [step('RecordLeft', machine.hostname, because, fields)], waiting: [] };
}

function planEnd(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  request: MachineRequestView | undefined,
  since: Date,
): Contribution {
  if (request !== undefined && awaitingWipe(snapshot).some((one) => one.machine === machine)) {
    return withNodeCleanup(snapshot, machine, planWipe(snapshot, machine, request, since));
  }
  const ofMachine = planMachineTeardown(snapshot, machine, request, since);
  const ofRequest = request === undefined ? NOTHING : planRequestTeardown(request, true);
  const end = {
    steps: [...ofMachine.steps, ...ofRequest.steps],
    waiting: [...ofMachine.waiting, ...ofRequest.waiting],
  };
  return withNodeCleanup(snapshot, machine, end);
}

function planShutDown(
  { now }: ClusterSnapshot,
  { id: machineId, hostname, facts, removal }: MachineView,
  because: string,
): Contribution {
  const isDue = now.getTime() - (removal?.shutDownAt?.getTime() ?? 0) >= SHUT_DOWN_AGAIN_MS;
  return facts?.contact === 'configured' && isDue
    ? { steps: [step('ShutDownMachine', hostname, because, { machineId, isKept: true })], waiting: [] }
    : waitFor({ on: hostname, cause: 'ShuttingDown' });
}

function requestsWithoutMachine(snapshot: ClusterSnapshot): readonly MachineRequestView[] {
  const set = controlPlaneSet(snapshot);
  const served = new Set(snapshot.machines.map((m) => m.requestId));
  return snapshot.requests.filter((r) => r.setId === set?.id && isBeingRemoved(r) && !served.has(r.id));
}

type Candidate = ControlPlaneRemoval & { readonly memberId: string; readonly verdict: Verdict };

/** Picks the next etcd member to remove without losing quorum. A dead member may have to go before a healthy one. */
function nextToLeave(
  snapshot: ClusterSnapshot,
  membership: Membership,
  staying: readonly ControlPlaneRemoval[],
): Decision {
  const [first] = staying;
  if (first === undefined) {
    return NOTHING;
  }
  if (!membership.known) {
    return waitFor({
      on: first.machine.hostname,
      cause: 'QuorumRule',
      change: 'leave etcd',
      refusal: 'MembershipUnknown',
    });
  }
  const change = pendingChange(snapshot, membership);
  const candidates = staying.flatMap((one): Candidate[] => {
    const member = memberOf(membership, one.machine.id);
    const terms = { now: snapshot.now, changeInFlight: false };
    return member === undefined
      ? []
      : [{ ...one, memberId: member.id, verdict: mayRemove(membership, member.id, terms) }];
  });
  const flying = candidates.find((c) => c.memberId === change?.memberId);
  if (flying !== undefined) {
    const inFlight = `${flying.machine.hostname} is leaving etcd`;
    return { steps: [], inFlight, waiting: [{ on: flying.machine.hostname, cause: 'LeavingEtcd' }] };
  }
  const due = candidates.filter((c) => !c.verdict.allowed || !awaitsReplacement(snapshot, membership, c));
  const next = due.find((c) => c.verdict.allowed);
  const others = due.filter((c) => c !== next);
  const leaving = next === undefined ? NOTHING : leave(snapshot, membership, next);
  const queue = others.map(({ machine: { hostname: on }, verdict }): Wait =>
    verdict.allowed
      ? { on, cause: 'LeaveQueued' }
      : { on, cause: 'QuorumRule', change: 'leave etcd', refusal: verdict.reason },
  );
  return {
    ...leaving,
    waiting: [...leaving.waiting, ...queue],
    refused: others.flatMap(({ machine, verdict }) =>
      verdict.allowed ? [] : [refusalOf('LeaveEtcd', machine.hostname, verdict)],
    ),
  };
}

/** Removes a machine from etcd. A reachable voter leaves by itself; otherwise, or after a timeout, a peer removes it. */
function leave(
  snapshot: ClusterSnapshot,
  membership: Extract<Membership, { known: true }>,
  { machine, memberId, request }: Candidate,
): Decision {
  const { now } = snapshot;
  const { id: machineId, hostname, facts, removal } = machine;
  const isLearner = membership.members.some((m) => m.id === memberId && m.isLearner);
  const triedSince = removal?.leaveAskedAt ?? now;
  const answers = !machine.gone && facts?.contact === 'configured' && facts.etcd !== undefined;
  const doomed = doomedJoiners(snapshot).map((one) => one.machine.hostname);
  if (answers && !isLearner && headcount(membership.members).n - 1 <= doomed.length) {
    return waitFor({ on: hostname, cause: 'PossibleJoiners', joiners: doomed });
  }
  // Leaving deletes the member's data, which a machine of a lost site must keep, and so must a protected one that failed.
  const keepsData = request?.isAtLostSite === true || (isProtected(machine) && mayBeKept(machine, request));
  const mayLeave = answers && !isLearner && !keepsData;
  if (mayLeave && now.getTime() - triedSince.getTime() < LEAVE_LIMIT_MS) {
    const fields = { machineId, memberId, forfeitLeadership: isLeader(machine) };
    const leaving = step('LeaveEtcd', hostname, 'being removed; etcd keeps its quorum', fields);
    // Drain the machine before it leaves etcd, while its kubelet can still reach an API server.
    return withDrain(snapshot, machine, { steps: [{ ...leaving, disruptive: true }], waiting: [] });
  }
  // Until its outage is confirmed, the machine may still return and leave etcd by itself.
  if (!machine.gone && !answers && !hasOutage(machine, 'etcd')) {
    return waitFor({ on: hostname, cause: 'LeaveUnreachable' });
  }
  const peer = findPeer(snapshot, membership.members, memberId);
  if (peer === undefined) {
    return waitFor({ on: hostname, cause: 'NoEtcdPeer' });
  }
  const because = isLearner ? 'the learner was never promoted' : 'the machine cannot leave etcd gracefully';
  const removing = step('RemoveMember', hostname, because, { memberId, viaMachineId: peer.id });
  return withDrain(snapshot, machine, { steps: [{ ...removing, disruptive: true }], waiting: [] });
}
