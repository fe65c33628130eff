/**
 * Takes one machine out of a living control plane (behavior table 6): out of etcd first, judged and confirmed by what the
 * others report; then its reset, its gate, its provider, its records. Continues from whatever it finds, and never touches
 * a second member before the first one has left.
 */
import type { Membership } from '../quorum/etcd-membership';
import { mayRemove, type Verdict } from '../quorum/judge-membership-change';
import type { Decision } from './choose-disruption';
import { NOTHING, type Contribution } from './cluster-plan';
import { controlPlaneSet, type ClusterSnapshot, type MachineRequestView } from './cluster-snapshot';
import { step } from './cluster-step';
import { hasConfig, isLeader } from './machine-health';
import { findPeer, pendingChange, QUORUM_WORDS, refusalOf } from './membership-change';
import { departureUnderWay, memberOf, observeDepartures, type Departure } from './observe-departures';
import { observeMembership } from './observe-membership';
import { planMachineEnd, planRequestEnd } from './plan-machine-end';
import { drainFirst } from './plan-drain';
import { planScaleDown } from './plan-scale-down';
import { withTracesRemoved } from './plan-traces-end';

/** How long a machine may try to leave etcd by itself before a peer removes its member. */
export const LEAVE_LIMIT_MS = 2 * 60_000;
/** A machine that is silent for less may answer again, and leave by itself. */
export const SILENCE_MS = 30_000;

export function planMachineRemoval(snapshot: ClusterSnapshot): Decision {
  const membership = observeMembership(snapshot);
  const departures = observeDepartures(snapshot);
  const staying = departures.filter((d) => isStillIn(snapshot, membership, d));
  const over = departures.filter((d) => !staying.includes(d)).map((d) => endOf(snapshot, d));
  const empty = requestsWithoutMachine(snapshot).map((r) => planRequestEnd(r, false));
  const followUps = [...over, ...empty].flatMap((p) => p.steps);
  const waiting = [...over, ...empty].flatMap((p) => p.waiting);
  const [underWay] = departures.filter((d) => !d.handedOver);
  if (underWay === undefined) {
    const next = planScaleDown(snapshot, membership);
    return {
      ...next,
      followUps: [...followUps, ...(next.followUps ?? [])],
      waiting: [...waiting, ...next.waiting],
    };
  }
  const next = nextToLeave(snapshot, membership, staying);
  const moving = departureUnderWay(snapshot, membership);
  const holds = moving && `${moving.machine.hostname} is leaving the control plane`;
  return { ...(holds && { holds }), ...next, followUps, waiting: [...waiting, ...next.waiting] };
}

/** Whether etcd may still count on it. Without a list nobody knows, unless it was seen to have left. */
function isStillIn(
  { cluster }: ClusterSnapshot,
  membership: Membership,
  { machine, handedOver }: Departure,
): boolean {
  // From the call on that starts it there may be one, also before anybody has noted that.
  const hasEtcd =
    cluster.bootstrappedAt !== undefined || (cluster.bootstrapSentAt !== undefined && !machine.gone);
  if (handedOver || !hasEtcd || !hasConfig(machine)) {
    return false;
  }
  if (membership.known) {
    return memberOf(membership, machine.id) !== undefined;
  }
  // It left once; until it was wiped it could have come back.
  const cannotReturn = machine.gone || machine.resetSentAt !== undefined;
  return machine.removal?.leftAt === undefined || !cannotReturn;
}

/** Its member is out of the list: nothing that happens to the machine can hurt etcd any more. */
function endOf(snapshot: ClusterSnapshot, { machine, request, requestedAt }: Departure): Contribution {
  const { id: machineId, hostname, removal } = machine;
  if (removal?.leftAt === undefined && hasConfig(machine) && request?.gateOpenedAt === undefined) {
    const because = 'no member of etcd is on it any more';
    return { steps: [step('RecordLeft', hostname, because, { machineId })], waiting: [] };
  }
  const ofMachine = planMachineEnd(snapshot, machine, request, removal?.leftAt ?? requestedAt);
  const ofRequest = request === undefined ? NOTHING : planRequestEnd(request, true);
  const end = {
    steps: [...ofMachine.steps, ...ofRequest.steps],
    waiting: [...ofMachine.waiting, ...ofRequest.waiting],
  };
  return withTracesRemoved(snapshot, machine, end);
}

function requestsWithoutMachine(snapshot: ClusterSnapshot): readonly MachineRequestView[] {
  const set = controlPlaneSet(snapshot);
  const served = new Set(snapshot.machines.map((m) => m.requestId));
  return snapshot.requests.filter(
    (r) => r.setId === set?.id && r.deprovisionRequestedAt !== undefined && !served.has(r.id),
  );
}

type Candidate = Departure & { readonly memberId: string; readonly verdict: Verdict };

/** Of several the one whose removal etcd can bear: a dead member may have to go before a healthy one can. */
function nextToLeave(
  snapshot: ClusterSnapshot,
  membership: Membership,
  staying: readonly Departure[],
): Decision {
  const [first] = staying;
  if (first === undefined) {
    return NOTHING;
  }
  if (!membership.known) {
    const message = `it does not leave etcd: ${QUORUM_WORDS.MembershipUnknown}`;
    return { steps: [], waiting: [{ on: first.machine.hostname, message }] };
  }
  const change = pendingChange(snapshot, membership);
  const candidates = staying.flatMap((d): Candidate[] => {
    const member = memberOf(membership, d.machine.id);
    const terms = { now: snapshot.now, changeInFlight: false };
    return member === undefined
      ? []
      : [{ ...d, memberId: member.id, verdict: mayRemove(membership, member.id, terms) }];
  });
  const flying = candidates.find((c) => c.memberId === change?.memberId);
  if (flying !== undefined) {
    const inFlight = `${flying.machine.hostname} is leaving etcd`;
    return { steps: [], inFlight, waiting: [{ on: flying.machine.hostname, message: 'it is leaving etcd' }] };
  }
  const next = candidates.find((c) => c.verdict.allowed);
  const others = candidates.filter((c) => c !== next);
  const leaving = next === undefined ? NOTHING : leave(snapshot, membership, next);
  const queue = others.map(({ machine, verdict }) => ({
    on: machine.hostname,
    message: verdict.allowed
      ? 'it leaves etcd after the other one has left'
      : `it does not leave etcd: ${QUORUM_WORDS[verdict.reason]}`,
  }));
  return {
    ...leaving,
    waiting: [...leaving.waiting, ...queue],
    refused: others.flatMap(({ machine, verdict }) =>
      verdict.allowed ? [] : [refusalOf('LeaveEtcd', machine.hostname, verdict)],
    ),
  };
}

/** By itself while it answers and is a voter; else, or when that comes to nothing, a peer removes its member. */
function leave(
  snapshot: ClusterSnapshot,
  membership: Extract<Membership, { known: true }>,
  { machine, memberId, requestedAt }: Candidate,
): Decision {
  const { now } = snapshot;
  const { id: machineId, hostname, facts, removal, history } = machine;
  const isLearner = membership.members.some((m) => m.id === memberId && m.isLearner);
  const triedSince = removal?.leaveAskedAt ?? now;
  const answers = !machine.gone && facts?.contact === 'configured' && facts.etcd !== undefined;
  if (answers && !isLearner && now.getTime() - triedSince.getTime() < LEAVE_LIMIT_MS) {
    // While its kubelet still has an API server: without one the pods could not be moved any more.
    const drain = drainFirst(snapshot, machine, requestedAt);
    if (drain !== undefined) {
      return drain;
    }
    const fields = { machineId, memberId, forfeitLeadership: isLeader(machine) };
    const leaving = step('LeaveEtcd', hostname, 'it is on its way out, and etcd can spare it', fields);
    return { steps: [{ ...leaving, disruptive: true }], waiting: [] };
  }
  const silentSince = history.unhealthySince ?? now;
  if (!machine.gone && !answers && now.getTime() - silentSince.getTime() < SILENCE_MS) {
    return {
      steps: [],
      waiting: [{ on: hostname, message: 'it does not answer, and cannot leave etcd by itself' }],
    };
  }
  const peer = findPeer(snapshot, membership.members, memberId);
  if (peer === undefined) {
    return {
      steps: [],
      waiting: [{ on: hostname, message: 'no other member answers that could remove its own' }],
    };
  }
  const because = isLearner ? 'it never became a voter' : 'it cannot leave etcd by itself';
  const removing = step('RemoveMember', hostname, because, { memberId, viaMachineId: peer.id });
  return { steps: [{ ...removing, disruptive: true }], waiting: [] };
}
