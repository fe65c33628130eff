/**
 * Members that no machine owns count as unhealthy voters until they are removed (behavior table 1): leftovers of machines
 * that went without leaving, earlier lives of machines that were wiped, additions that never started. Removed one at a
 * time, by id, through a healthy peer, and only after a second look.
 */
import { mayRemove } from '../quorum/judge-membership-change';
import type { EtcdMember, Membership } from '../quorum/etcd-membership';
import { counted } from '../shared/counted';
import type { Decision } from './choose-disruption';
import { NOTHING } from './cluster-plan';
import { livingMachines, type ClusterSnapshot, type MachineView } from './cluster-snapshot';
import { step, type ClusterStep } from './cluster-step';
import { hasConfig } from './machine-health';
import { findPeer, pendingChange, QUORUM_WORDS, refusalOf } from './membership-change';
import { knownMemberId, observeMembership } from './observe-membership';
import { CONFIG_SETTLE_MS } from './config-status';

/** A member is a stray only after having been seen without a machine for this long. */
export const STRAY_AFTER_MS = 60_000;
/** A member that never started may belong to a machine that joins right now; not after this. */
export const UNSTARTED_AFTER_MS = 5 * 60_000;

export function planMembershipRepair(snapshot: ClusterSnapshot): Decision {
  const membership = observeMembership(snapshot);
  if (!membership.known || snapshot.cluster.bootstrappedAt === undefined) {
    return NOTHING;
  }
  const strays = straysOf(snapshot, membership);
  const followUps = remark(snapshot, strays);
  const change = pendingChange(snapshot, membership);
  if (change !== undefined && strays.some((m) => m.id === change.memberId)) {
    const inFlight = `the removal of etcd member ${change.memberId} is not confirmed yet`;
    return { ...NOTHING, followUps, inFlight, waiting: [{ on: change.memberId, message: inFlight }] };
  }
  const [first] = strays;
  return first === undefined
    ? { ...NOTHING, followUps }
    : { ...removal(snapshot, membership, first), followUps };
}

/** Unstarted ones first: they have no vote, and hold up everything else. */
function straysOf(
  snapshot: ClusterSnapshot,
  membership: Extract<Membership, { known: true }>,
): readonly EtcdMember[] {
  const machines = new Map(snapshot.machines.map((m) => [m.id, m]));
  return membership.members
    .filter(({ machineId }) => machineId === undefined || wasWiped(snapshot, machines.get(machineId)))
    .sort((a, b) => Number(b.isLearner) - Number(a.isLearner) || (a.id < b.id ? -1 : 1));
}

/** A machine of ours that waits for a config again has lost its data: the member that it had cannot come back. */
function wasWiped({ now }: ClusterSnapshot, machine: MachineView | undefined): boolean {
  return (
    machine?.facts?.contact === 'maintenance' &&
    machine.configAppliedAt !== undefined &&
    now.getTime() - machine.configAppliedAt.getTime() >= CONFIG_SETTLE_MS
  );
}

/** Keeps since when each stray has been seen. */
function remark({ cluster }: ClusterSnapshot, strays: readonly EtcdMember[]): readonly ClusterStep[] {
  const known = cluster.strays.map((s) => s.memberId).sort();
  const seen = strays.map((m) => m.id).sort();
  return known.join() === seen.join()
    ? []
    : [
        step('MarkStrays', cluster.name, 'what is seen of members without a machine changed', {
          memberIds: seen,
        }),
      ];
}

function removal(
  snapshot: ClusterSnapshot,
  membership: Extract<Membership, { known: true }>,
  stray: EtcdMember,
): Decision {
  const { cluster, now } = snapshot;
  const since = cluster.strays.find((s) => s.memberId === stray.id)?.since ?? now;
  const holds = `etcd member ${stray.id} has no machine`;
  const wait = (message: string): Decision => ({
    steps: [],
    holds,
    waiting: [{ on: `etcd member ${stray.id}`, message }],
  });
  const memberless = withoutMember(snapshot, membership);
  const limit = mayBeJoining(stray, memberless) ? UNSTARTED_AFTER_MS : STRAY_AFTER_MS;
  if (now.getTime() - since.getTime() < limit) {
    const after = counted(limit / 60_000, 'minute');
    return wait(`it has no machine; it is removed when that is still so after ${after}`);
  }
  const doubtful = unaccounted(stray, memberless);
  if (doubtful !== undefined) {
    return wait(`it may be the member of ${doubtful.hostname}, which does not tell its own`);
  }
  const verdict = mayRemove(membership, stray.id, { now, changeInFlight: false });
  const peer = findPeer(snapshot, membership.members, stray.id);
  if (!verdict.allowed || peer === undefined) {
    const words = verdict.allowed ? 'no healthy member answers' : QUORUM_WORDS[verdict.reason];
    const refused = verdict.allowed ? [] : [refusalOf('RemoveMember', stray.id, verdict)];
    return { ...wait(`it has no machine and is not removed: ${words}`), refused };
  }
  const fields = { memberId: stray.id, viaMachineId: peer.id };
  const remove = step('RemoveMember', stray.name || stray.id, 'no machine owns this etcd member', fields);
  return { steps: [{ ...remove, disruptive: true }], waiting: [], holds };
}

/** Without a name it has never started: the machine that added it may be about to start it. */
const mayBeJoining = ({ name }: EtcdMember, memberless: readonly MachineView[]): boolean =>
  name === '' && memberless.length > 0;

/** Machines with a config whose member nobody knows: the one from before a machine was wiped is in the list no more. */
const withoutMember = (
  snapshot: ClusterSnapshot,
  { members }: Extract<Membership, { known: true }>,
): readonly MachineView[] =>
  livingMachines(snapshot).filter(
    (m) => m.role === 'control-plane' && hasConfig(m) && !members.some(({ id }) => id === knownMemberId(m)),
  );

/** One that cannot be asked could be its owner under another name than ours; an unstarted member waited long enough. */
const unaccounted = ({ name }: EtcdMember, memberless: readonly MachineView[]): MachineView | undefined =>
  name === ''
    ? undefined
    : memberless.find(({ facts }) => facts?.contact !== 'configured' && facts?.contact !== 'maintenance');
