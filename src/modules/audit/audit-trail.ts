import type { Page, PageRequest } from '../../platform/http/paging';
import type { TenantReader, TenantTx } from '../../database/tenant-unit-of-work';
import type { AuditFacts, AuditHead, ChainedRow } from '../../database/audit-chain';
import type { NamesById } from '../../domain/audit/audit-names';

export interface AuditRow extends Omit<AuditFacts, 'seq' | 'at'> {
  readonly seq: bigint;
  readonly at: Date;
}

export interface AuditFilter {
  readonly from?: Date | undefined;
  /** The end of the period, exclusive. */
  readonly to?: Date | undefined;
  /** Matches any of these actors. */
  readonly actors?: readonly string[] | undefined;
  readonly action?: string | undefined;
  readonly object?: string | undefined;
  readonly outcome?: string | undefined;
  /** `reads` are those that were allowed, and `changes` all other entries. */
  readonly only?: 'changes' | 'reads' | undefined;
  /** The ID of a support session. */
  readonly session?: string | undefined;
}

/** A tenant or the platform reads its own log, and an operator reads a tenant's. */
export type AuditReader = 'tenant' | 'platform' | 'operator';

export abstract class AuditTrail {
  /** Lists audit rows, newest first. */
  abstract list(tx: TenantTx, filter: AuditFilter, page: PageRequest): Promise<Page<AuditRow>>;
  /** The allowed actions on these objects, newest first. */
  abstract about(tx: TenantTx, objects: readonly string[]): Promise<readonly AuditRow[]>;
  /** Names providers and backups. Only the platform's log gets tenants' names, and an operator no machine's. */
  abstract namesOf(tx: TenantTx, ids: readonly string[], reader: AuditReader): Promise<NamesById>;
  /** Returns at most `limit` rows after `seq`, oldest first. */
  abstract after(reader: TenantReader, seq: number, limit: number): Promise<readonly ChainedRow[]>;
  abstract head(tx: TenantTx): Promise<AuditHead>;
}
