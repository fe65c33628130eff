/** A service address is assigned to a cluster, released, confirmed to have left every firewall, and then quarantined. */

/** An address in the firewalls of a cluster's workers. */
export interface Holding {
  readonly address: string;
  readonly clusterId: string;
}

export interface Assignment extends Holding {
  readonly id: string;
  readonly providerId: string;
  readonly tenantId: string;
  /** Null if only a firewall knows the cluster. */
  readonly clusterName: string | null;
  /** The range's revision that assigned or released it. */
  readonly revision: bigint;
  readonly assignedAt: Date;
  readonly releasedAt: Date | null;
  readonly leftAt: Date | null;
}

export const isAssigned = ({ releasedAt }: Assignment): boolean => releasedAt === null;

export const isSameHolding = (a: Holding, b: Holding): boolean =>
  a.address === b.address && a.clusterId === b.clusterId;

/** Oldest first. */
export const addressesOf = (all: readonly Assignment[], clusterId: string | undefined): Assignment[] =>
  all
    .filter((one) => isAssigned(one) && one.clusterId === clusterId)
    .sort(
      (a, b) =>
        Number(a.revision - b.revision) || a.address.localeCompare(b.address, 'en', { numeric: true }),
    );
