/** A lease with a fencing token ensures that only one worker acts on a key at a time. */

export interface Lease {
  /** The reconcile key: `cluster:<id>`. */
  readonly key: string;
  /** ID of the reconciled object. */
  readonly id: string;
  /** The tenant is read from the key's database row, never from a job's payload. */
  readonly tenantId: string;
  /** ID of the reconcile loop that holds the lease. Unique among running processes. */
  readonly owner: string;
  /** Fencing token, incremented on each acquisition. Writes with an older token are rejected. */
  readonly fence: bigint;
}

/** The lease was lost. The reconcile stops without reporting an error, and the new owner continues. */
export class FencedOut extends Error {
  constructor(lease: Pick<Lease, 'key' | 'fence'>) {
    super(`the lease on ${lease.key} with fence ${lease.fence} was lost`);
    this.name = 'FencedOut';
  }
}
