/**
 * Checks whether a member may be removed, disrupted or added, with the quorum calculation. A removal needs quorum both
 * before and after. See "Quorum arithmetic" in docs/architecture.md.
 */
import {
  headcount,
  learnersOf,
  votersOf,
  type EtcdMember,
  type Headcount,
  type Membership,
} from './etcd-membership';

export const REFUSALS = [
  'MembershipUnknown',
  'MembershipStale',
  'ChangeInFlight',
  'MemberNotFound',
  'LastVoter',
  'LearnerPending',
  'QuorumLost',
  'QuorumAtRisk',
  'TwoMembers',
  'VoterAway',
  'BackupRequired',
  'SpaceAlarm',
] as const;
export type Refusal = (typeof REFUSALS)[number];

export interface Arithmetic extends Headcount {
  readonly target?: string;
  readonly after?: Headcount;
}

export type Verdict =
  | { readonly allowed: true; readonly arithmetic: Arithmetic }
  | { readonly allowed: false; readonly reason: Refusal; readonly arithmetic?: Arithmetic };

/** The maximum age of an etcd member list. A timestamp this far in the future indicates a clock change. */
export const MEMBERSHIP_FRESH_MS = 10_000;

interface Circumstances {
  readonly now: Date;
  /** A membership change was sent and is not confirmed yet. */
  readonly changeInFlight: boolean;
}

const refused = (reason: Refusal, arithmetic?: Arithmetic): Verdict =>
  arithmetic === undefined ? { allowed: false, reason } : { allowed: false, reason, arithmetic };

type Usable = { readonly members: readonly EtcdMember[]; readonly alarms: readonly string[] };

/** Returns the member list, or a refusal if it is unknown or stale, or a change is in flight. */
function usable(membership: Membership, { now, changeInFlight }: Circumstances): Usable | Refusal {
  if (!membership.known) {
    return 'MembershipUnknown';
  }
  if (Math.abs(now.getTime() - membership.seenAt.getTime()) >= MEMBERSHIP_FRESH_MS) {
    return 'MembershipStale';
  }
  return changeInFlight ? 'ChangeInFlight' : membership;
}

export function mayRemove(membership: Membership, memberId: string, circumstances: Circumstances): Verdict {
  const list = usable(membership, circumstances);
  if (typeof list === 'string') {
    return refused(list);
  }
  const target = list.members.find((m) => m.id === memberId);
  const before = headcount(list.members);
  const after = headcount(list.members.filter((m) => m.id !== memberId));
  const arithmetic: Arithmetic = { ...before, target: memberId, after };
  if (target === undefined) {
    return refused('MemberNotFound', arithmetic);
  }
  if (!target.isLearner && before.n === 1) {
    return refused('LastVoter', arithmetic);
  }
  if (learnersOf(list.members).some((m) => m.id !== memberId)) {
    return refused('LearnerPending', arithmetic);
  }
  if (before.healthy < before.quorum) {
    return refused('QuorumLost', arithmetic);
  }
  return after.healthy >= after.quorum ? { allowed: true, arithmetic } : refused('QuorumAtRisk', arithmetic);
}

interface DisruptionTerms extends Circumstances {
  /** The only member may be disrupted: a fresh verified backup exists, or the user accepted the risk. */
  readonly singleMemberCovered: boolean;
}

/** Checks quorum for a reboot, upgrade or config change that takes a member down temporarily. */
export function mayDisrupt(membership: Membership, memberId: string, terms: DisruptionTerms): Verdict {
  const list = usable(membership, terms);
  if (typeof list === 'string') {
    return refused(list);
  }
  const before = headcount(list.members);
  const remaining = votersOf(list.members).filter((m) => m.id !== memberId);
  const after: Headcount = { n: before.n, healthy: headcount(remaining).healthy, quorum: before.quorum };
  const arithmetic: Arithmetic = { ...before, target: memberId, after };
  if (!list.members.some((m) => m.id === memberId)) {
    return refused('MemberNotFound', arithmetic);
  }
  if (before.n === 1) {
    return terms.singleMemberCovered ? { allowed: true, arithmetic } : refused('BackupRequired', arithmetic);
  }
  if (before.n === 2) {
    return refused('TwoMembers', arithmetic);
  }
  return after.healthy >= after.quorum ? { allowed: true, arithmetic } : refused('QuorumAtRisk', arithmetic);
}

/** Allows one learner at a time, and only while every voter is up, as etcd 3.4 to 3.6 requires. */
export function mayAdd(membership: Membership, circumstances: Circumstances): Verdict {
  const list = usable(membership, circumstances);
  if (typeof list === 'string') {
    return refused(list);
  }
  const arithmetic = headcount(list.members);
  if (learnersOf(list.members).length > 0) {
    return refused('LearnerPending', arithmetic);
  }
  if (list.alarms.includes('NOSPACE')) {
    return refused('SpaceAlarm', arithmetic);
  }
  const { n, healthy, quorum } = arithmetic;
  if (healthy < quorum) {
    return refused('QuorumLost', arithmetic);
  }
  // etcd would keep rejecting the new member, and a pending join blocks replacing the voter that is down.
  return healthy < n ? refused('VoterAway', arithmetic) : { allowed: true, arithmetic };
}
