import type { DatabaseLoss, DatabaseStanding } from '../../domain/backups/database-loss';

/** The rows of one timeline that can end a credential or a permission. */
export interface Revocations {
  /** The last version of each row as JSON, by table. */
  readonly rows: ReadonlyMap<string, readonly string[]>;
  /** The keys of deleted rows as JSON, by table. */
  readonly deleted: ReadonlyMap<string, readonly string[]>;
  /** If `rows` started from a backup, its time. An older row that `rows` lacks was deleted too. */
  readonly listedAt: string | undefined;
}

/** The tables of `Revocations`, with their primary keys. */
export const REVOCABLE: ReadonlyMap<string, string> = new Map([
  ['api_tokens', 'id'],
  ['machine_join_tokens', 'id'],
  ['people', 'id'],
  ['provider_agents', 'id'],
  ['provider_join_tokens', 'id'],
  ['provider_states', 'provider_id'],
  ['role_bindings', 'id'],
  ['support_consents', 'tenant_id'],
  ['tenants', 'id'],
  ['webhooks', 'id'],
]);

export interface DatabasePosition {
  readonly timeline: string;
  /** The last record that the database has confirmed as stored. */
  readonly number: number;
  /** The platform tenant's ID and the time at which it was created; undefined if the database is not seeded. */
  readonly installation: { readonly id: string; readonly at: Date } | undefined;
}

/** The database's side of its comparison with the journal. */
export abstract class JournalChecks {
  abstract standing(): Promise<DatabaseStanding>;
  abstract position(): Promise<DatabasePosition>;
  /** Whether the database has confirmed a record, or has these transactions of it. */
  abstract hasChanges(number: number, transactions: readonly string[]): Promise<boolean>;
  /**
   * Records that nothing was lost.
   * @param incarnation undefined if there is no journal, so that nothing waits for a check.
   * @param newest the number of the store's newest record, which the next one must exceed.
   */
  abstract pass(incarnation: string | undefined, newest: number): Promise<void>;
  /** Records that the store could not be read. Work continues meanwhile. */
  abstract postpone(incarnation: string): Promise<void>;
  /** Repeats another timeline's revocations, and holds nothing. */
  abstract revoke(revocations: Revocations): Promise<void>;
  /** Stops all steps and claims until `hold`, even if the store fails again. Does nothing if the database has left `timeline`. */
  abstract close(timeline: string): Promise<void>;
  /**
   * Holds all clusters, repeats the lost revocations and starts a new timeline, in one transaction.
   * @returns false if the database has left `timeline` meanwhile, because another worker was first.
   */
  abstract hold(found: FoundLoss): Promise<boolean>;
}

export interface FoundLoss {
  readonly incarnation: string;
  readonly timeline: string;
  readonly loss: DatabaseLoss;
  readonly revocations: Revocations;
}
