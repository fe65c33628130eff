/** The tokens and clusters as the gateway last read them. They never expire, so that it survives a database outage. */
import {
  hasEnded,
  tokenUpholds,
  type KubeconfigGrant,
  type TokenStanding,
} from '../../domain/access/kubeconfig-grant';
import type { ClusterStanding, Standings, WantedStandings } from './access.repository';

/** A grant that a client has presented. */
export interface Claim {
  readonly grant: KubeconfigGrant;
  /** When it was issued, on the clock of `performance.now()`; never later than the gateway first saw it. */
  readonly issuedAt: number;
}

/** Reads may finish in any order, so each value keeps the time at which its read began. */
class Readings<T> {
  private readonly byKey = new Map<string, { readonly value: T | undefined; readonly readAt: number }>();
  private allReadAt = -Infinity;

  get(key: string): { readonly value: T | undefined; readonly readAt: number } {
    return this.byKey.get(key) ?? { value: undefined, readAt: this.allReadAt };
  }

  /** @param asked the keys that were read, or `all`. */
  record(asked: readonly string[] | 'all', found: ReadonlyMap<string, T>, readAt: number): void {
    for (const key of asked === 'all' ? [...this.byKey.keys(), ...found.keys()] : asked) {
      if (this.get(key).readAt > readAt) {
        continue;
      }
      if (asked === 'all' && !found.has(key)) {
        this.byKey.delete(key);
      } else {
        this.byKey.set(key, { value: found.get(key), readAt });
      }
    }
    if (asked === 'all') {
      this.allReadAt = Math.max(this.allReadAt, readAt);
    }
  }
}

export class KnownStandings {
  private readonly tokens = new Readings<TokenStanding>();
  private readonly clusters = new Readings<ClusterStanding>();

  record({ tokenIds, endpointHosts, all }: WantedStandings, found: Standings, readAt: number): void {
    this.tokens.record(all ? 'all' : tokenIds, found.tokens, readAt);
    this.clusters.record(all ? 'all' : endpointHosts, found.clusters, readAt);
  }

  cluster(endpointHost: string): ClusterStanding | undefined {
    return this.clusters.get(endpointHost).value;
  }

  upholds({ grant, issuedAt }: Claim, endpointHost: string): boolean {
    const now = Date.now();
    const cluster = this.cluster(endpointHost);
    if (cluster?.id !== grant.clusterId || cluster.isDeleting) {
      return false;
    }
    const { value, readAt } = this.tokens.get(grant.tokenId);
    // In an outage, the certificate may be newer than the last read. The API then checked the token more recently.
    return readAt < issuedAt ? !hasEnded(grant, now) : tokenUpholds(value, grant, now);
  }
}
