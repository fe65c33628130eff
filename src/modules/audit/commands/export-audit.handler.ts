import { CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { AuditLog } from '../../tenancy/audit-log';
import { TenantUnitOfWork } from '../../tenancy/tenant-unit-of-work';
import type { AuditRow } from '../audit-chain';
import { AuditTrail } from '../audit-trail';
import { ExportAudit, type AuditExport } from './export-audit.command';

const ROWS_AT_ONCE = 500;

@CommandHandler(ExportAudit)
export class ExportAuditHandler implements ICommandHandler<ExportAudit> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly audit: AuditLog,
    private readonly trail: AuditTrail,
  ) {}

  async execute({ invocation }: ExportAudit): Promise<AuditExport> {
    const head = await this.work.run(invocation.tenantId, async (tx) => {
      await this.audit.append(tx, {
        ...invocation,
        action: 'audit.export',
        object: 'audit',
        outcome: 'allowed',
      });
      return this.trail.head(tx);
    });
    return { head, rows: this.rowsUpTo(invocation.tenantId, head.seq) };
  }

  /** Reads one page per transaction, only as fast as the client consumes the rows. */
  private async *rowsUpTo(tenantId: string, last: bigint): AsyncGenerator<AuditRow> {
    let seq = 0n;
    while (seq < last) {
      const from = seq;
      const rows = await this.work.run(tenantId, (tx) => this.trail.after(tx, from, ROWS_AT_ONCE));
      if (rows.length === 0) {
        return; // the log is truncated; the export's trailer reports that
      }
      for (const row of rows) {
        if (row.seq <= last) {
          yield row;
        }
        seq = row.seq;
      }
    }
  }
}
