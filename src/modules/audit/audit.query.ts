import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { Page, PageRequest } from '../../platform/http/paging';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { follows, NO_ROWS, sameHash, type AuditHead, type AuditRow } from '../../database/audit-chain';
import { AuditTrail, type AuditFilter, type AuditReader } from './audit-trail';
import { nameIds, type NamedAuditRow } from './name-ids';
import { RedactedChain } from './redacted-chain';

const ROWS_AT_ONCE = 500;

export class ListAudit extends Query<Page<NamedAuditRow>> {
  constructor(
    readonly tenantId: string,
    readonly filter: AuditFilter,
    readonly page: PageRequest,
    readonly reader: AuditReader,
  ) {
    super();
  }
}

@QueryHandler(ListAudit)
export class ListAuditHandler implements IQueryHandler<ListAudit> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly trail: AuditTrail,
  ) {}

  execute({ tenantId, filter, page, reader }: ListAudit): Promise<Page<NamedAuditRow>> {
    return this.work.run(tenantId, async (tx) => {
      const found = await this.trail.list(tx, filter, page);
      return { ...found, items: await nameIds(this.trail, tx, found.items, reader) };
    });
  }
}

export interface AuditVerdict {
  /** The number of valid audit rows, counted from the first. */
  readonly rows: bigint;
  readonly head: AuditHead;
  readonly fault?: { readonly seq: bigint; readonly reason: AuditFault };
}

export const AUDIT_FAULTS = ['RowChangedOrMissing', 'EndCutOff', 'AnchorNotFound'] as const;

export type AuditFault = (typeof AUDIT_FAULTS)[number];

/**
 * Verifies the whole audit hash chain. `anchor` is the last row of an earlier export, whole or redacted, which must
 * still be in it.
 */
export class VerifyAudit extends Query<AuditVerdict> {
  constructor(
    readonly tenantId: string,
    readonly anchor: AuditHead | undefined,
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

  async execute({ tenantId, anchor, signal }: VerifyAudit): Promise<AuditVerdict> {
    // Read the head first. Rows written meanwhile follow it, and are verified too.
    const head = await this.work.run(tenantId, (tx) => this.trail.head(tx));
    const redacted = new RedactedChain();
    let at: AuditHead = NO_ROWS;
    for (;;) {
      signal.throwIfAborted();
      const from = at.seq;
      // One transaction per page, to keep transactions short.
      const rows = await this.work.run(tenantId, (tx) => this.trail.after(tx, from, ROWS_AT_ONCE));
      for (const row of rows) {
        const mismatch = findMismatch(row, head, anchor, redacted);
        if (!follows(at, row)) {
          return { rows: at.seq, head, fault: { seq: at.seq + 1n, reason: 'RowChangedOrMissing' } };
        }
        if (mismatch !== undefined) {
          return { rows: at.seq, head, fault: { seq: row.seq, reason: mismatch } };
        }
        at = row;
      }
      if (rows.length < ROWS_AT_ONCE) {
        break;
      }
    }
    if (at.seq < head.seq || at.seq < (anchor?.seq ?? 0n)) {
      const reason = at.seq < head.seq ? 'EndCutOff' : 'AnchorNotFound';
      return { rows: at.seq, head, fault: { seq: at.seq + 1n, reason } };
    }
    return { rows: at.seq, head };
  }
}

function findMismatch(
  row: AuditRow,
  head: AuditHead,
  anchor: AuditHead | undefined,
  redacted: RedactedChain,
): AuditFault | undefined {
  if (row.seq === head.seq && !sameHash(row.hash, head.hash)) {
    return 'EndCutOff';
  }
  if (anchor === undefined || row.seq > anchor.seq) {
    return undefined;
  }
  const hashes = [row.hash, redacted.next(row).hash];
  const isFound = row.seq < anchor.seq || hashes.some((hash) => sameHash(hash, anchor.hash));
  return isFound ? undefined : 'AnchorNotFound';
}
