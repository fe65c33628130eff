/** A machine's etcd member: a real process or the in-memory model. */
import { socketName } from './client-socket';
import type { EtcdStore } from './etcd-store';

export interface EtcdMemberInfo {
  readonly id: bigint;
  /** The name is empty until the member first starts. */
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  readonly isLearner: boolean;
}

export interface EtcdMemberStatus {
  readonly version: string;
  readonly dbSize: bigint;
  readonly dbSizeInUse: bigint;
  /** The leader's member ID, or 0 if there is none. */
  readonly leader: bigint;
  readonly raftIndex: bigint;
  readonly raftTerm: bigint;
  readonly isLearner: boolean;
  readonly memberId: bigint;
  readonly errors: readonly string[];
}

export interface EtcdAlarmInfo {
  readonly memberId: bigint;
  readonly alarm: 'NOSPACE' | 'CORRUPT';
}

/** An etcd member's fixed name, data directory and ports. */
export interface EtcdSeat {
  readonly name: string;
  readonly dataDir: string;
  /** It only names the member's client socket. */
  readonly clientPort: number;
  readonly peerPort: number;
  readonly site?: string;
  /** The quota from the machine config at boot. 0 or absent means etcd's default. */
  readonly quotaBytes?: number;
}

export interface RunningEtcdMember {
  readonly kind: EtcdEngine['kind'];
  readonly memberId: bigint;
  /** The etcd cluster ID, in hex. Each bootstrap creates a new one. */
  readonly etcdClusterId: string;
  readonly store: EtcdStore;
  listMembers(): Promise<EtcdMemberInfo[]>;
  status(): Promise<EtcdMemberStatus>;
  addLearner(peerUrl: string): Promise<bigint>;
  promote(id: bigint): Promise<void>;
  remove(id: bigint): Promise<void>;
  moveLeader(to: bigint): Promise<void>;
  listAlarms(): Promise<EtcdAlarmInfo[]>;
  disarm(alarm: EtcdAlarmInfo): Promise<void>;
  defragment(): Promise<void>;
  /** Streams all data, followed by its 32-byte SHA-256. */
  snapshot(): AsyncIterable<Buffer>;
  stop(how: 'graceful' | 'kill'): Promise<void>;
  /** Resolves with the reason when the member has stopped. */
  readonly ended: Promise<'stopped' | 'removed' | 'crashed'>;
}

export interface EtcdEngine {
  readonly kind: 'real' | 'modelled';
  /** The version of the real etcd, once one is in use. */
  readonly version?: string | undefined;
  hasData(seat: EtcdSeat): boolean;
  bootstrap(seat: EtcdSeat): Promise<RunningEtcdMember>;
  /** Adds a learner through `via`, then starts it. The caller promotes it. */
  join(seat: EtcdSeat, via: RunningEtcdMember): Promise<RunningEtcdMember>;
  restart(seat: EtcdSeat): Promise<RunningEtcdMember>;
  /** Creates a one-member cluster from a verified snapshot. */
  recover(seat: EtcdSeat, snapshotFile: string): Promise<RunningEtcdMember>;
  close(): Promise<void>;
}

export const MEMBERSHIP_PROBLEMS = [
  'unavailable',
  'not-found',
  'too-many-learners',
  'learner-not-ready',
  'unhealthy',
  'removed',
] as const;
export type MembershipProblem = (typeof MEMBERSHIP_PROBLEMS)[number];

/** A membership call that etcd refused, with etcd's own message. */
export class EtcdMembershipError extends Error {
  constructor(
    readonly problem: MembershipProblem,
    message: string,
  ) {
    super(message);
  }
}

export function peerUrl(seat: EtcdSeat): string {
  return `http://127.0.0.1:${seat.peerPort}`;
}

export function clientUrl(seat: EtcdSeat): string {
  return `unix://${socketName(seat.clientPort)}`;
}

/** Like Talos before a join, removes any old member with the same name or address. */
export async function removeEarlierLife(seat: EtcdSeat, via: RunningEtcdMember): Promise<void> {
  for (const member of await via.listMembers()) {
    if (member.name === seat.name || member.peerUrls.includes(peerUrl(seat))) {
      await via.remove(member.id);
    }
  }
}
