/** The audit log's hash chain, on rows as an export has them: times in ISO 8601 with milliseconds, and hashes in hexadecimal. */
import { hash } from 'node:crypto';
import { sortKeys } from '../domain/shared/sort-keys';

export interface AuditFacts {
  readonly tenantId: string;
  /** The row's number in its tenant's log, from 1 and without gaps. */
  readonly seq: number;
  readonly at: string;
  readonly actor: string;
  readonly action: string;
  readonly object: string;
  readonly outcome: string;
  readonly requestId: string;
  readonly detail: unknown;
}

export interface ChainedRow extends AuditFacts {
  readonly prevHash: string;
  readonly hash: string;
}

/** The last audit row's sequence number and hash; 0 and zeros for an empty log. */
export interface AuditHead {
  readonly seq: number;
  readonly hash: string;
}

export const NO_ROWS: AuditHead = { seq: 0, hash: '0'.repeat(64) };

/** SHA-256 over the previous hash's bytes and the row with its keys in a fixed order. */
export function chainHash(previous: string, row: AuditFacts): string {
  const canonical = JSON.stringify([
    row.tenantId,
    String(row.seq),
    row.at,
    row.actor,
    row.action,
    row.object,
    row.outcome,
    row.requestId,
    sortKeys(row.detail),
  ]);
  const start = Buffer.byteLength(previous, 'hex');
  const input = Buffer.allocUnsafe(start + Buffer.byteLength(canonical));
  input.write(previous, 'hex');
  input.write(canonical, start);
  return hash('sha256', input);
}

/** Whether `row` follows `before` in the chain, with a valid hash. */
export const follows = (before: AuditHead, row: ChainedRow): boolean =>
  row.seq === before.seq + 1 && row.prevHash === before.hash && row.hash === chainHash(before.hash, row);
