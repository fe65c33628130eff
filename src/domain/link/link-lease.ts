/**
 * One replica of the link role is active: the holder of a lease in the database. Every replica measures time with its own
 * monotonic clock, so clocks need not agree. See ADR 33.
 */

/** How long the holder may serve after it began a renewal. */
export const LINK_LEASE_MS = 8_000;
/** How long a standby must have seen no renewal, without losing the database, before it takes over. */
export const TAKEOVER_MS = 10_000;

/** `cut-off`: the replica cannot reach the database, so it will not take over for at least `TAKEOVER_MS`. */
export const REPLICA_STATES = ['active', 'standby', 'cut-off'] as const;
export type ReplicaState = (typeof REPLICA_STATES)[number];

export interface LinkReplica {
  readonly id: string;
  /** host:port of its dialer. */
  readonly address: string;
  readonly active: boolean;
  readonly heartbeats: number;
}

/** Since when a standby has seen the holder's row unchanged. */
export interface Silence {
  readonly holder: LinkReplica;
  readonly since: number;
}

export const watchHolder = (earlier: Silence | undefined, holder: LinkReplica, now: number): Silence =>
  earlier?.holder.id === holder.id && earlier.holder.heartbeats === holder.heartbeats
    ? earlier
    : { holder, since: now };

/** Tunnels outlast a database outage: the holder serves on while every other replica says that it cannot take over. */
export const mayServeWithoutDatabase = (others: readonly (ReplicaState | undefined)[]): boolean =>
  others.every((state) => state === 'cut-off');
