/** The member list that etcd reports, with each member's health. It is never inferred from machines. */

export interface EtcdMember {
  /** The member ID, as 16 hex digits. */
  readonly id: string;
  /** etcd member name; empty while it has not started. */
  readonly name: string;
  readonly isLearner: boolean;
  /** `healthy`: the member answers and has no alarm. `unknown` is neither healthy nor a reason to act. */
  readonly health: 'healthy' | 'unhealthy' | 'unknown';
  /** The machine that runs the member; absent for a stray member. */
  readonly machineId?: string;
}

/** The member list that all reachable members agree on, or why there is none. */
export type Membership =
  | {
      readonly known: true;
      readonly members: readonly EtcdMember[];
      readonly seenAt: Date;
      readonly alarms: readonly string[];
    }
  | { readonly known: false; readonly reason: 'no-answer' | 'members-disagree' };

export interface Headcount {
  /** The number of voting members. */
  readonly n: number;
  /** Voters that answer and have no alarm. */
  readonly healthy: number;
  readonly quorum: number;
}

export function quorumOf(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

export const votersOf = (members: readonly EtcdMember[]): readonly EtcdMember[] =>
  members.filter((m) => !m.isLearner);
export const learnersOf = (members: readonly EtcdMember[]): readonly EtcdMember[] =>
  members.filter((m) => m.isLearner);

/** An orphan (a member without a machine) counts as an unhealthy voter until it is removed. */
const isHealthy = (member: EtcdMember): boolean =>
  member.health === 'healthy' && member.machineId !== undefined;

export function headcount(members: readonly EtcdMember[]): Headcount {
  const voters = votersOf(members);
  return { n: voters.length, healthy: voters.filter(isHealthy).length, quorum: quorumOf(voters.length) };
}

export function isQuorate(members: readonly EtcdMember[]): boolean {
  const { n, healthy, quorum } = headcount(members);
  return n > 0 && healthy >= quorum;
}
