import type { TokenStanding } from '../../domain/access/kubeconfig-grant';

export interface ClusterStanding {
  readonly id: string;
  readonly isDeleting: boolean;
  /** It changes with each phase of a CA rotation. */
  readonly secretsRevision: number;
}

export interface WantedStandings {
  readonly tokenIds: readonly string[];
  readonly endpointHosts: readonly string[];
  /** Also reads every cluster, and every token that may have an unexpired kubeconfig. */
  readonly all: boolean;
}

export interface Standings {
  /** By ID. A token that gives no access is absent. */
  readonly tokens: ReadonlyMap<string, TokenStanding>;
  /** By endpoint host. */
  readonly clusters: ReadonlyMap<string, ClusterStanding>;
}

export abstract class AccessRepository {
  /** Takes one query. Fails while the database may lack a revocation, as after a failover. */
  abstract read(wanted: WantedStandings): Promise<Standings>;
  /** The certificates of the CAs that may have signed a cluster's API servers, as PEM. */
  abstract trustedCas(clusterId: string): Promise<string>;
}
