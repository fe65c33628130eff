import { QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { Page } from '../../../platform/http/paging';
import { TenantUnitOfWork } from '../../tenancy/tenant-unit-of-work';
import { NO_ROWS, follows, sameHash, type AuditHead, type AuditRow } from '../audit-chain';
import { AuditTrail } from '../audit-trail';
import { ListAudit, VerifyAudit, type AuditVerdict } from './audit.query';

const ROWS_AT_ONCE = 500;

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
