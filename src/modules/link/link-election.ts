/** Decides whether this replica of the link role is the active one. */
import {
  LINK_LEASE_MS,
  mayServeWithoutDatabase,
  TAKEOVER_MS,
  watchHolder,
  type LinkReplica,
  type ReplicaState,
  type Silence,
} from '../../domain/link/link-lease';
import { within } from '../../platform/within';
import type { LinkReplicaRepository, ReplicaIdentity } from './link-replica.repository';

const DATABASE_TIMEOUT_MS = 2_000;

export interface ElectionParts {
  readonly self: ReplicaIdentity;
  readonly replicas: Omit<LinkReplicaRepository, 'countRunning'>;
  /** Asks another replica for its state; undefined if it does not answer. */
  readonly ask: (address: string) => Promise<ReplicaState | undefined>;
  /** A monotonic clock, in milliseconds. */
  readonly now: () => number;
}

export class LinkElection {
  private validUntil = -Infinity;
  private holder = false;
  private reachesDatabase = false;
  private others: readonly LinkReplica[] = [];
  private silence: Silence | undefined;

  constructor(private readonly parts: ElectionParts) {}

  /** Whether the database last named this replica as the holder. The lease may have run out since. */
  get isHolder(): boolean {
    return this.holder;
  }

  /** How long this replica may still serve. */
  get remainingMs(): number {
    return Math.max(0, this.validUntil - this.parts.now());
  }

  get state(): ReplicaState {
    if (this.remainingMs > 0) {
      return 'active';
    }
    return this.reachesDatabase ? 'standby' : 'cut-off';
  }

  /** Renews the lease, or takes it if its holder is gone. Call it about once a second, and never concurrently. */
  async tick(): Promise<void> {
    try {
      await this.consultDatabase();
    } catch {
      this.reachesDatabase = false;
      this.silence = undefined;
      await this.consultOthers();
    }
  }

  /** Lets a standby take over at once. Call it only after this replica has stopped serving. */
  async resign(): Promise<void> {
    this.hold(undefined);
    await within(DATABASE_TIMEOUT_MS, this.parts.replicas.remove(this.parts.self.id));
  }

  private async consultDatabase(): Promise<void> {
    const { self, replicas, now } = this.parts;
    const startedAt = now();
    const all = await within(DATABASE_TIMEOUT_MS, replicas.heartbeat(self));
    const holder = all.find(({ active }) => active);
    this.reachesDatabase = true;
    // A row with this replica's address is that of an earlier process.
    this.others = all.filter(({ address }) => address !== self.address);
    this.hold(holder?.id === self.id ? startedAt : undefined);
    if (!this.holder && (holder === undefined || (await this.isGone(holder)))) {
      const askedAt = now();
      this.hold(
        (await within(DATABASE_TIMEOUT_MS, replicas.takeOver(self.id, holder))) ? askedAt : undefined,
      );
    }
  }

  /** A holder that lost the database before this replica started does not know of it, and may still serve. */
  private async isGone(holder: LinkReplica): Promise<boolean> {
    const { ask, now } = this.parts;
    this.silence = watchHolder(this.silence, holder, now());
    return now() - this.silence.since >= TAKEOVER_MS && (await ask(holder.address)) !== 'active';
  }

  /** A lease that has run out may have been taken, so only the database can give it back. */
  private async consultOthers(): Promise<void> {
    const { ask, now } = this.parts;
    const askedAt = now();
    if (askedAt < this.validUntil) {
      const states = await Promise.all(this.others.map(({ address }) => ask(address)));
      if (mayServeWithoutDatabase(states)) {
        this.hold(askedAt);
      }
    }
  }

  private hold(since: number | undefined): void {
    this.holder = since !== undefined;
    this.validUntil = (since ?? -Infinity) + LINK_LEASE_MS;
  }
}
