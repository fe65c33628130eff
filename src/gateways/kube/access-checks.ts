/** Checks kubeconfigs' grants: for each new connection, and for all open ones together in one query a second. */
import { setImmediate, setTimeout } from 'node:timers/promises';
import { within } from '../../platform/within';
import type { AccessCa } from './access-ca';
import type { AccessRepository, Standings, WantedStandings } from './access.repository';
import { ClusterTrust, FIRST_ANSWER_MS } from './cluster-trust';
import type { Connection } from './fair-slots';
import { KnownStandings, type Claim } from './known-standings';

/** The pause between two checks of the open connections. */
const INTERVAL_MS = 1_000;
/** A lookup that takes longer counts as an outage. Its result still applies when it arrives. */
const ANSWER_MS = 1_000;
/** How often everything is read, so that an outage revives no certificate that this replica has never seen. */
const PRELOAD_MS = 10_000;
/** Limits the pending lookups, so that they do not pile up while the database hangs. */
const MAX_LOOKUPS = 100;

interface Subject {
  readonly endpointHost: string;
  readonly claim?: Claim | undefined;
}

interface Watched extends Subject {
  readonly claim: Claim;
  readonly wasUpheld: boolean;
}

const wantedFor = (subjects: readonly Subject[], all: boolean): WantedStandings => ({
  tokenIds: [...new Set(subjects.flatMap(({ claim }) => claim?.grant.tokenId ?? []))],
  endpointHosts: [...new Set(subjects.map(({ endpointHost }) => endpointHost))],
  all,
});

export class AccessChecks {
  private readonly known = new KnownStandings();
  private readonly trust: ClusterTrust;
  private readonly watched = new Map<Connection, Watched>();
  private readonly stopping = new AbortController();
  /** The new connections that wait for the next lookup. It starts when the previous one has ended. */
  private batch: { readonly subjects: Subject[]; readonly done: Promise<unknown> } | undefined;
  private lastBatch: Promise<unknown> = Promise.resolve();
  private lookups = 0;
  private isHanging = false;
  private isFailing = false;
  private hasPreloaded = false;

  constructor(
    private readonly repository: AccessRepository,
    private readonly ca: Pick<AccessCa, 'caPem'>,
    private readonly warn: (message: string) => void,
  ) {
    this.trust = new ClusterTrust(repository);
  }

  async start(): Promise<void> {
    const first = this.preload();
    void first.then(() =>
      this.repeat(
        () => (this.isReady ? PRELOAD_MS : INTERVAL_MS),
        () => this.preload(),
      ),
    );
    void this.repeat(
      () => INTERVAL_MS,
      () => this.checkOpen(),
    );
    // With thousands of clusters, their CAs take seconds to read. Meanwhile, a connection reads those that it needs.
    await within(ANSWER_MS, first).catch(() => undefined);
  }

  /** Does not wait for a pending lookup, which may hang. */
  stop(): void {
    this.stopping.abort();
  }

  /** Whether all tokens have been read. Until then, an outage would let a revoked certificate in. */
  get isReady(): boolean {
    return this.hasPreloaded;
  }

  /** The CAs of a cluster's API servers, as of the last lookup. Undefined if they are unknown. */
  async trustedCas(endpointHost: string): Promise<string | undefined> {
    const cluster = this.known.cluster(endpointHost);
    return cluster && this.trust.of(cluster);
  }

  /** Reads a new connection's cluster and token. It never fails, and does not wait for a database that hangs. */
  async refresh(subject: Subject): Promise<void> {
    if (!this.isHanging) {
      await this.joinBatch(subject);
    }
    // A new cluster has no last known state to fall back on.
    if (this.isHanging && this.known.cluster(subject.endpointHost) === undefined) {
      await within(FIRST_ANSWER_MS, this.read(wantedFor([subject], false))).catch(() => undefined);
    }
  }

  /**
   * Whether the claim gives the connection its identity. The connection is closed as soon as the answer changes, so a
   * client that was refused during a suspension connects again after it.
   */
  admit(connection: Connection, endpointHost: string, claim: Claim): boolean {
    const wasUpheld = this.known.upholds(claim, endpointHost);
    this.watched.set(connection, { endpointHost, claim, wasUpheld });
    connection.once('close', () => this.watched.delete(connection));
    return wasUpheld;
  }

  private async joinBatch(subject: Subject): Promise<void> {
    if (this.batch === undefined) {
      const subjects: Subject[] = [];
      this.lastBatch = this.lastBatch.then(async () => {
        await setImmediate();
        this.batch = undefined;
        return this.isHanging ? undefined : this.lookUp(wantedFor(subjects, false));
      });
      this.batch = { subjects, done: this.lastBatch };
    }
    this.batch.subjects.push(subject);
    await this.batch.done;
  }

  private async repeat(pauseMs: () => number, work: () => Promise<void>): Promise<void> {
    const { signal } = this.stopping;
    while (await setTimeout(pauseMs(), true, { signal }).catch(() => false)) {
      await work();
    }
  }

  private async checkOpen(): Promise<void> {
    if (this.watched.size > 0 || this.isHanging) {
      await this.lookUp(wantedFor([...this.watched.values()], false));
    }
    for (const [connection, { endpointHost, claim, wasUpheld }] of this.watched) {
      if (this.known.upholds(claim, endpointHost) !== wasUpheld) {
        connection.destroy();
      }
    }
  }

  private async preload(): Promise<void> {
    const reading = this.read(wantedFor([...this.watched.values()], true));
    const found = await within(PRELOAD_MS, reading).catch(() => undefined);
    if (found !== undefined && found.clusters.size > 0) {
      // If this fails, the next preload or connection tries again.
      await within(PRELOAD_MS, this.ca.caPem()).catch(() => undefined);
      await this.trust.preload([...found.clusters.values()], this.stopping.signal);
    }
  }

  private async lookUp(wanted: WantedStandings): Promise<void> {
    const reading = this.read(wanted).catch(() => undefined);
    this.isHanging = await within(ANSWER_MS, reading).then(
      () => false,
      () => true,
    );
  }

  private async read(wanted: WantedStandings): Promise<Standings> {
    if (this.lookups >= MAX_LOOKUPS) {
      throw new Error('too many lookups are pending');
    }
    const readAt = performance.now();
    this.lookups += 1;
    try {
      const found = await this.repository.read(wanted);
      this.known.record(wanted, found, readAt);
      this.hasPreloaded ||= wanted.all;
      this.isFailing = false;
      return found;
    } catch (error) {
      if (!this.isFailing) {
        this.warn(
          'Cannot read revocations from the database; checking kubeconfigs against the last known ones',
        );
      }
      this.isFailing = true;
      throw error;
    } finally {
      this.lookups -= 1;
    }
  }
}
