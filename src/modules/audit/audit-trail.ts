import type { Page, PageRequest } from '../../platform/http/paging';
import type { TenantTx } from '../tenancy/tenant-unit-of-work';
import type { AuditHead, AuditRow } from './audit-chain';

export interface AuditFilter {
  readonly from?: Date | undefined;
  /** Exclusive. */
  readonly to?: Date | undefined;
  readonly actor?: string | undefined;
  readonly action?: string | undefined;
  readonly object?: string | undefined;
  readonly outcome?: string | undefined;
}

/** Reads what AuditLog wrote. */
export abstract class AuditTrail {
  /** Newest first. */
  abstract list(tx: TenantTx, filter: AuditFilter, page: PageRequest): Promise<Page<AuditRow>>;
  /** Oldest first: at most `limit` rows that come after `seq`. */
  abstract after(tx: TenantTx, seq: bigint, limit: number): Promise<readonly AuditRow[]>;
  /** The separately stored chain head. */
  abstract head(tx: TenantTx): Promise<AuditHead>;
}
