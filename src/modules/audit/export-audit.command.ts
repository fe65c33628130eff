import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { AuditLog } from '../../database/audit-log';
import type { Invocation } from '../../platform/http/invocation';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import type { AuditHead, ChainedRow } from '../../database/audit-chain';
import { AuditTrail } from './audit-trail';
import { readChain } from './read-chain';

export interface AuditExport {
  /** The last exported row, which records the export itself. */
  readonly head: AuditHead;
  readonly pages: AsyncIterable<readonly ChainedRow[]>;
}

export class ExportAudit extends Command<AuditExport> {
  constructor(readonly invocation: Invocation) {
    super();
  }
}

@CommandHandler(ExportAudit)
export class ExportAuditHandler implements ICommandHandler<ExportAudit> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly audit: AuditLog,
    private readonly trail: AuditTrail,
  ) {}

  async execute({ invocation }: ExportAudit): Promise<AuditExport> {
    const head = await this.work.run(invocation.tenantId, async (tx) => {
      await this.audit.allowed(tx, invocation, 'audit.export', 'audit');
      return this.trail.head(tx);
    });
    return { head, pages: this.pagesUpTo(invocation.tenantId, head.seq) };
  }

  /** Reads only as fast as the client consumes the pages. The export's last line reveals rows that are missing. */
  private async *pagesUpTo(tenantId: string, last: number): AsyncGenerator<readonly ChainedRow[]> {
    for await (const rows of readChain(this.trail, this.work.reader(tenantId), 0, last)) {
      yield rows.filter(({ seq }) => seq <= last);
    }
  }
}
