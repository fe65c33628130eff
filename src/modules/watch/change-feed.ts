import type { OutboxKind } from '../../database/outbox';
import type { TenantTx } from '../../database/tenant-unit-of-work';

export interface PublishedChange {
  readonly seq: bigint;
  readonly kind: OutboxKind;
  readonly objectId: string;
  readonly change: 'created' | 'updated' | 'deleted';
}

export interface ChangePage {
  readonly changes: readonly PublishedChange[];
  /** The newest sequence number across all kinds, from the same snapshot. */
  readonly newest: bigint;
}

/** Published changes of one tenant, in commit order. */
export abstract class ChangeFeed {
  /** Changes up to this sequence number were pruned, so a watch cannot resume from an earlier one. */
  abstract prunedTo(tx: TenantTx): Promise<bigint>;
  /** The tenant's newest sequence number as of `secondsAgo`. Never below `prunedTo`. */
  abstract newest(tx: TenantTx, secondsAgo: number): Promise<bigint>;
  abstract after(tx: TenantTx, seq: bigint, kinds: readonly OutboxKind[], limit: number): Promise<ChangePage>;
}

/** Signals published changes. One connection per process serves all watches. */
export abstract class ChangeSignal {
  /**
   * Calls back after the tenant's changes are published, and after a reconnect. Returns an unsubscribe function. Other
   * tenants' changes wake nothing, because each wake-up costs queries.
   */
  abstract subscribe(tenantId: string, listener: () => void): () => void;
}
