import { isDeepStrictEqual } from 'node:util';
import { chainHash, follows, NO_ROWS, type AuditHead, type ChainedRow } from '../../database/audit-chain';
import { auditDetailForOperators } from '../../domain/operator-view/audit-entries';

/**
 * A tenant's audit log as operators export it. Redacted rows have other hashes, so the export has a chain of its own.
 * A redacted row carries its stored hash, which makes that chain depend on the hidden text too.
 */
export class RedactedChain {
  private isIntact = true;

  /** Continues after the row `stored`, whose hash in this chain is `newest`. */
  constructor(
    private stored: AuditHead = NO_ROWS,
    private newest: string = NO_ROWS.hash,
  ) {}

  get hash(): string {
    return this.newest;
  }

  /** Takes every stored row in order. */
  next(row: ChainedRow): ChainedRow {
    this.isIntact &&= follows(this.stored, row);
    // New hashes would make a damaged log pass its verification.
    return this.isIntact ? this.nextVerified(row) : redact(row);
  }

  /** Like `next`, for a caller that has checked that the row follows the one before it. */
  nextVerified(row: ChainedRow): ChainedRow {
    const redacted = redact(row);
    const prevHash = this.newest;
    this.stored = row;
    this.newest = chainHash(prevHash, redacted);
    return { ...redacted, prevHash, hash: this.newest };
  }

  /** The end of an export. If the rows do not lead to the stored head, that head stays, and the export fails. */
  endAt(head: AuditHead): AuditHead {
    const isReached = this.isIntact && this.stored.seq === head.seq && this.stored.hash === head.hash;
    return isReached ? { seq: head.seq, hash: this.hash } : head;
  }
}

function redact(row: ChainedRow): ChainedRow {
  const stored = row.detail as Record<string, unknown>;
  const shown = auditDetailForOperators(row.actor, stored);
  // Most rows have nothing to hide, and comparing them deeply would take as long as hashing them.
  const isSame = Object.keys(shown).every((key) => shown[key] === stored[key]);
  if (isSame || isDeepStrictEqual({ ...stored }, shown)) {
    return row;
  }
  return { ...row, detail: { ...shown, storedHash: row.hash } };
}
