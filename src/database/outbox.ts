import type { TenantTx } from './tenant-unit-of-work';

export const OUTBOX_KINDS = [
  'Cluster',
  'ClusterMachine',
  'Operation',
  'Event',
  'MachineRequest',
  'Machine',
  'Provider',
  'Token',
  'MachineClass',
  'SupportSession',
  'Tenant',
] as const;
export type OutboxKind = (typeof OUTBOX_KINDS)[number];

export interface OutboxEntry {
  readonly kind: OutboxKind;
  readonly objectId: string;
  readonly change: 'created' | 'updated' | 'deleted';
  /** The reconcile key to enqueue, such as `cluster:<id>`. */
  readonly hintKey?: string;
}

/** Records a change in the transaction that makes it. The relay publishes entries in commit order. */
export abstract class Outbox {
  abstract append(tx: TenantTx, entry: OutboxEntry): Promise<void>;
  /** For up to thousands of entries, which take one statement. */
  abstract appendAll(tx: TenantTx, entries: readonly OutboxEntry[]): Promise<void>;
}
