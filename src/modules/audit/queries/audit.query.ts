import { Query } from '@nestjs/cqrs';
import type { Page, PageRequest } from '../../../platform/http/paging';
import type { AuditHead, AuditRow } from '../audit-chain';
import type { AuditFilter } from '../audit-trail';

export class ListAudit extends Query<Page<AuditRow>> {
  constructor(
    readonly tenantId: string,
    readonly filter: AuditFilter,
    readonly page: PageRequest,
  ) {
    super();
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
