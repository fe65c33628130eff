export interface Affiliate {
  /** The affiliate ID, which equals the machine's node identity. */
  readonly id: string;
  /** The node ID in the record, or the affiliate ID if the record is empty or unreadable. */
  readonly nodeId: string;
  readonly hostname?: string;
}

/** The discovery service through which the machines of a cluster find each other. */
export abstract class Discovery {
  /**
   * @param discoveryClusterId `cluster.id` of the secrets bundle, @param secret its `cluster.secret`.
   * @throws DomainError `unavailable` DISCOVERY_UNAVAILABLE.
   */
  abstract list(discoveryClusterId: string, secret: string): Promise<readonly Affiliate[]>;
  /** Deletes a discovery record. Idempotent. A running machine republishes its record within 15 minutes. */
  abstract delete(discoveryClusterId: string, affiliateId: string): Promise<void>;
}
