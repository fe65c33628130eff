/** A model of one etcd cluster: membership, quorum, leader and revisions. */

export interface Member {
  readonly id: string;
  readonly machineId: string;
  readonly name: string;
  isLearner: boolean;
  /** The last write that it has. */
  revision: number;
  joinedAt: number;
}

/** A member's view of the cluster. */
export interface EtcdView {
  readonly members: readonly Member[];
  readonly leaderId: string | undefined;
}

const quorumOf = (voters: number): number => Math.floor(voters / 2) + 1;

export class Etcd {
  members: readonly Member[] = [];
  leaderId: string | undefined;
  revision = 0;
  /** When it was started from a snapshot, if it was. */
  restoredAt: number | undefined;
  /** A majority came together that had not seen the last write. */
  hasLostKeys = false;
  /** The Talos and kube-proxy versions of its bootstrap manifests. */
  manifests = '';
  /** The bootstrap tokens that have a Secret. Talos creates the one of each member's config. */
  bootstrapTokens = new Set<string>();
  allowsRenewals = true;
  /** The client CAs in extension-apiserver-authentication. API servers only add to them. */
  publishedCas = new Set<string>();
  private ids = 0;
  /** The last member list seen by each partitioned member. */
  private readonly oldNews = new Map<string, readonly Member[]>();

  constructor(
    private readonly name: string,
    /** Its etcd runs. */
    private readonly runs: (machineId: string) => boolean,
    /** It is partitioned from the other machines. */
    private readonly isCutOff: (machineId: string) => boolean,
    /** Its Talos release has an API server that can start. */
    private readonly mayTakeWrites: (machineId: string) => boolean,
  ) {}

  get voters(): readonly Member[] {
    return this.members.filter((m) => !m.isLearner);
  }

  /** Voters that run and can reach each other. */
  get connected(): readonly Member[] {
    const running = this.voters.filter((m) => this.runs(m.machineId));
    return this.voters.length === 1 ? running : running.filter((m) => !this.isCutOff(m.machineId));
  }

  get isAvailable(): boolean {
    return this.voters.length > 0 && this.connected.length >= quorumOf(this.voters.length);
  }

  /** Like etcd's strict check: one learner at a time, and only while all voters are connected. */
  get takesAnother(): boolean {
    return this.connected.length === this.voters.length && !this.members.some((m) => m.isLearner);
  }

  memberOf(machineId: string): Member | undefined {
    return this.members.find((m) => m.machineId === machineId);
  }

  add(machineId: string, name: string, now: number, isLearner = true): Member {
    this.ids += 1;
    const id = `${this.name}${this.ids.toString(16).padStart(4, '0')}`.slice(-16).padStart(16, '0');
    const member = { id, machineId, name, isLearner, revision: isLearner ? 0 : this.revision, joinedAt: now };
    this.members = [...this.members, member];
    return member;
  }

  /** As etcd with its strict check: refused where what is left would have no quorum. */
  remove(id: string): 'removed' | 'not-found' | 'refused' {
    const member = this.members.find((m) => m.id === id);
    if (member === undefined) {
      return 'not-found';
    }
    const left = this.voters.filter((m) => m !== member);
    const up = left.filter((m) => this.connected.includes(m)).length;
    if (!this.isAvailable || (!member.isLearner && (left.length === 0 || up < quorumOf(left.length)))) {
      return 'refused';
    }
    this.members = this.members.filter((m) => m !== member);
    this.settle();
    return 'removed';
  }

  /** Writes a key whenever there is quorum and may be an API server, and replicates it to connected members. */
  settle(): void {
    const { connected } = this;
    if (!this.isAvailable) {
      this.leaderId = undefined;
    } else {
      if (!connected.some((m) => m.id === this.leaderId)) {
        this.leaderId = connected[0]?.id;
      }
      this.hasLostKeys ||= !connected.some((m) => m.revision === this.revision);
      this.revision += Number(connected.some((m) => this.mayTakeWrites(m.machineId)));
      for (const member of this.members) {
        if (this.runs(member.machineId) && !this.isCutOff(member.machineId)) {
          member.revision = this.revision;
        }
      }
      connected.forEach((m) => (m.revision = this.revision));
    }
    for (const { machineId } of this.members) {
      if (!this.isCutOff(machineId)) {
        this.oldNews.delete(machineId);
      } else if (!this.oldNews.has(machineId)) {
        this.oldNews.set(
          machineId,
          this.members.map((m) => ({ ...m })),
        );
      }
    }
  }

  seenFrom(machineId: string): EtcdView {
    const old = this.voters.length === 1 ? undefined : this.oldNews.get(machineId);
    return old === undefined
      ? { members: this.members, leaderId: this.leaderId }
      : { members: old, leaderId: undefined };
  }
}
