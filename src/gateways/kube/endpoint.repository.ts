/** Where the Kubernetes API of a cluster answers right now. */
export abstract class EndpointRepository {
  /**
   * host:port of control-plane machines, in changing order: those whose Kubernetes API was ready when it was asked last,
   * then the others. Empty for a name that no cluster has.
   */
  abstract resolve(endpointHost: string): Promise<readonly string[]>;
  /** Reads the routes of all clusters. `resolve` falls back on them for as long as the database is unavailable. */
  abstract preload(): Promise<void>;
  /** The endpoint host of each port that is assigned to a cluster. */
  abstract ports(): Promise<ReadonlyMap<number, string>>;
}
