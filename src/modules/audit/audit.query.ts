import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { Page, PageRequest } from '../../platform/http/paging';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { follows, NO_ROWS, sameHash, type AuditHead, type AuditRow } from '../../database/audit-chain';
import { AuditTrail, type AuditFilter } from './audit-trail';

const ROWS_AT_ONCE = 500;

export class ListAudit extends Query<Page<AuditRow>> {
  constructor(
    readonly tenantId: string,
    readonly filter: AuditFilter,
    readonly page: PageRequest,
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

  execute({ tenantId, filter, page }: ListAudit): Promise<Page<AuditRow>> {
    return this.work.run(tenantId, (tx) => this.trail.list(tx, filter, page));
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

/** Verifies the whole audit hash chain. `anchor` is the last row of an earlier export, which must still be in it. */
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
    const marks = [
      { ...head, reason: 'EndCutOff' as const },
      ...(anchor === undefined ? [] : [{ ...anchor, reason: 'AnchorNotFound' as const }]),
    ];
    let at: AuditHead = NO_ROWS;
    for (;;) {
      signal.throwIfAborted();
      const from = at.seq;
      // One transaction per page, to keep transactions short.
      const rows = await this.work.run(tenantId, (tx) => this.trail.after(tx, from, ROWS_AT_ONCE));
      for (const row of rows) {
        const mark = marks.find(({ seq, hash }) => seq === row.seq && !sameHash(hash, row.hash));
        if (!follows(at, row)) {
          return { rows: at.seq, head, fault: { seq: at.seq + 1n, reason: 'RowChangedOrMissing' } };
        }
        if (mark !== undefined) {
          return { rows: at.seq, head, fault: { seq: row.seq, reason: mark.reason } };
        }
        at = row;
      }
      if (rows.length < ROWS_AT_ONCE) {
        break;
      }
    }
    const beyond = marks.find(({ seq }) => seq > at.seq);
    return beyond === undefined
      ? { rows: at.seq, head }
      : { rows: at.seq, head, fault: { seq: at.seq + 1n, reason: beyond.reason } };
  }
}
