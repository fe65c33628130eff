/** The latest check of a cluster's records in the discovery service. */
export interface DiscoveryCheck {
  readonly lookedAt: Date;
  /** Discovery records that belong to no machine. A failed check keeps the previous list. */
  readonly stale: readonly StaleAffiliate[];
  readonly failure?: string;
}

export interface StaleAffiliate {
  readonly affiliateId: string;
  readonly since: Date;
}
