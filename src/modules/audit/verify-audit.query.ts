import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { follows, NO_ROWS, type AuditHead, type ChainedRow } from '../../database/audit-chain';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { AuditTrail } from './audit-trail';
import { readChain } from './read-chain';
import { RedactedChain } from './redacted-chain';

export const AUDIT_FAULTS = ['RowChangedOrMissing', 'EndCutOff', 'AnchorNotFound'] as const;

export type AuditFault = (typeof AUDIT_FAULTS)[number];

/** How far a verification has come. The next range continues from here, so a border hides no change. */
export interface AuditCheckpoint {
  /** The stored head when the verification began. Rows written since then follow it, and are verified too. */
  readonly head: AuditHead;
  /** The last valid row. */
  readonly at: AuditHead;
  /** That row's hash in an operator's export. Only a verification with an anchor computes it. */
  readonly redactedHash: string;
}

export interface AuditVerdict {
  /** The number of valid audit rows, counted from the first. */
  readonly rows: number;
  readonly head: AuditHead;
  readonly fault?: { readonly seq: number; readonly reason: AuditFault };
  /** Present if the range ended before the log did. */
  readonly next?: AuditCheckpoint;
}

export interface AuditRange {
  readonly from: AuditCheckpoint | undefined;
  readonly maxRows: number | undefined;
}

/** Verifies the audit hash chain. `anchor` is the last row of an earlier export, whole or redacted, which must still be in it. */
export class VerifyAudit extends Query<AuditVerdict> {
  constructor(
    readonly tenantId: string,
    readonly anchor: AuditHead | undefined,
    readonly range: AuditRange,
    /** Stops the verification, which can take minutes. */
    readonly signal: AbortSignal,
  ) {
    super();
  }
}

@QueryHandler(VerifyAudit)
export class VerifyAuditHandler implements IQueryHandler<VerifyAudit> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly trail: AuditTrail,
  ) {}

  async execute({ tenantId, anchor, range, signal }: VerifyAudit): Promise<AuditVerdict> {
    const start = range.from ?? (await this.begin(tenantId));
    signal.throwIfAborted();
    const { head } = start;
    const redacted = new RedactedChain(start.at, start.redactedHash);
    let { at } = start;
    // The last range has no limit, so a verification ends although the log keeps growing.
    const { maxRows = Infinity } = range;
    const limit = maxRows < head.seq - at.seq ? maxRows : Infinity;
    for await (const rows of readChain(this.trail, this.work.reader(tenantId), at.seq, limit)) {
      signal.throwIfAborted();
      for (const row of rows) {
        if (!follows(at, row)) {
          return { rows: at.seq, head, fault: { seq: at.seq + 1, reason: 'RowChangedOrMissing' } };
        }
        const mismatch = findMismatch(row, head, anchor, redacted);
        if (mismatch !== undefined) {
          return { rows: at.seq, head, fault: { seq: row.seq, reason: mismatch } };
        }
        at = row;
      }
    }
    if (at.seq - start.at.seq === limit) {
      return { rows: at.seq, head, next: { head, at, redactedHash: redacted.hash } };
    }
    if (at.seq < head.seq || at.seq < (anchor?.seq ?? 0)) {
      const reason = at.seq < head.seq ? 'EndCutOff' : 'AnchorNotFound';
      return { rows: at.seq, head, fault: { seq: at.seq + 1, reason } };
    }
    return { rows: at.seq, head };
  }

  private async begin(tenantId: string): Promise<AuditCheckpoint> {
    const head = await this.work.run(tenantId, (tx) => this.trail.head(tx));
    return { head, at: NO_ROWS, redactedHash: NO_ROWS.hash };
  }
}

function findMismatch(
  row: ChainedRow,
  head: AuditHead,
  anchor: AuditHead | undefined,
  redacted: RedactedChain,
): AuditFault | undefined {
  if (row.seq === head.seq && row.hash !== head.hash) {
    return 'EndCutOff';
  }
  if (anchor === undefined || row.seq > anchor.seq) {
    return undefined;
  }
  const hashes = [row.hash, redacted.nextVerified(row).hash];
  const isFound = row.seq < anchor.seq || hashes.includes(anchor.hash);
  return isFound ? undefined : 'AnchorNotFound';
}
