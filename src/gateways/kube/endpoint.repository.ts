export abstract class EndpointRepository {
  /** host:port of control-plane machines, shuffled, with ready ones first. Empty for an unknown name. */
  abstract resolve(endpointHost: string): Promise<readonly string[]>;
  /** Reads the routes of all clusters. `resolve` falls back on them for as long as the database is unavailable. */
  abstract preload(): Promise<void>;
  /** For each cluster with authorized networks, by endpoint host: those, and the addresses of its direct machines. */
  abstract allowedClients(): Promise<ReadonlyMap<string, readonly string[]>>;
  /** Has the cluster's control plane probed now. Calls are limited, and never fail. */
  abstract requestProbe(endpointHost: string): Promise<void>;
  /** The endpoint host of each port that is assigned to a cluster. */
  abstract ports(): Promise<ReadonlyMap<number, string>>;
}
