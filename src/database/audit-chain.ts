import { createHash } from 'node:crypto';
import { sortKeys } from '../domain/shared/sort-keys';

export interface AuditFacts {
  readonly tenantId: string;
  /** The row's number in its tenant's log, from 1 and without gaps. */
  readonly seq: bigint;
  readonly at: Date;
  readonly actor: string;
  readonly action: string;
  readonly object: string;
  readonly outcome: string;
  readonly requestId: string;
  readonly detail: unknown;
}

export interface AuditRow extends AuditFacts {
  readonly prevHash: Uint8Array;
  readonly hash: Uint8Array;
}

/** The last audit row's sequence number and hash; 0 and zeros for an empty log. */
export interface AuditHead {
  readonly seq: bigint;
  readonly hash: Uint8Array;
}

export const NO_ROWS: AuditHead = { seq: 0n, hash: new Uint8Array(32) };

/** SHA-256 over the previous hash and the row with its keys in a fixed order; the CLI computes the same offline. */
export function chainHash(previous: Uint8Array, row: AuditFacts): Uint8Array<ArrayBuffer> {
  const canonical = JSON.stringify([
    row.tenantId,
    row.seq.toString(),
    row.at.toISOString(),
    row.actor,
    row.action,
    row.object,
    row.outcome,
    row.requestId,
    sortKeys(row.detail),
  ]);
  return new Uint8Array(createHash('sha256').update(previous).update(canonical).digest());
}

export const sameHash = (a: Uint8Array, b: Uint8Array): boolean => Buffer.from(a).equals(b);

/** Whether `row` follows `before` in the chain, with a valid hash. */
export function follows(before: AuditHead, row: AuditRow): boolean {
  return (
    row.seq === before.seq + 1n &&
    sameHash(row.prevHash, before.hash) &&
    sameHash(row.hash, chainHash(before.hash, row))
  );
}
