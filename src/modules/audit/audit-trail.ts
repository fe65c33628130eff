import type { Page, PageRequest } from '../../platform/http/paging';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import type { AuditHead, AuditRow } from '../../database/audit-chain';

export interface AuditFilter {
  readonly from?: Date | undefined;
  /** The end of the period, exclusive. */
  readonly to?: Date | undefined;
  /** Matches any of these actors. */
  readonly actors?: readonly string[] | undefined;
  readonly action?: string | undefined;
  readonly object?: string | undefined;
  readonly outcome?: string | undefined;
}

export abstract class AuditTrail {
  /** Lists audit rows, newest first. */
  abstract list(tx: TenantTx, filter: AuditFilter, page: PageRequest): Promise<Page<AuditRow>>;
  /** Returns at most `limit` rows after `seq`, oldest first. */
  abstract after(tx: TenantTx, seq: bigint, limit: number): Promise<readonly AuditRow[]>;
  abstract head(tx: TenantTx): Promise<AuditHead>;
}
