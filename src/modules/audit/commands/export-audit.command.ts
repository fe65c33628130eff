import { Command } from '@nestjs/cqrs';
import type { Invocation } from '../../tenancy/invocation';
import type { AuditHead, AuditRow } from '../audit-chain';

export interface AuditExport {
  /** The last exported row, which records the export itself. */
  readonly head: AuditHead;
  readonly rows: AsyncIterable<AuditRow>;
}

export class ExportAudit extends Command<AuditExport> {
  constructor(readonly invocation: Invocation) {
    super();
  }
}
