import type { Page, PageRequest } from '../../platform/http/paging';
import type { TenantTx } from '../tenancy/tenant-unit-of-work';

export interface Elevation {
  /** The IDs of the clusters that the elevation covers. */
  readonly clusters: readonly string[];
  readonly by: string;
  /** The time of the elevation, in ISO 8601. */
  readonly at: string;
  readonly reason: string;
}

export interface SupportSessionRow {
  readonly id: string;
  readonly staff: string;
  readonly staffTenantId: string;
  readonly reason: string;
  readonly clusters: readonly { readonly id: string; readonly name: string }[];
  readonly elevation: Elevation | null;
  readonly openedAt: Date;
  readonly expiresAt: Date;
  readonly endedAt: Date | null;
  readonly endedBy: string | null;
}

export interface NewSupportSession
  extends Pick<
    SupportSessionRow,
    'staff' | 'staffTenantId' | 'reason' | 'clusters' | 'openedAt' | 'expiresAt'
  > {
  readonly staffTokenId: string;
  readonly hash: Uint8Array<ArrayBuffer>;
}

export interface ConsentRow {
  readonly until: Date | null;
  readonly by: string;
  readonly at: Date;
}

export abstract class SupportSessionRepository {
  /** Lists support sessions, newest first. */
  abstract list(tx: TenantTx, page: PageRequest): Promise<Page<SupportSessionRow>>;
  abstract find(tx: TenantTx, id: string): Promise<SupportSessionRow | undefined>;
  abstract open(tx: TenantTx, session: NewSupportSession): Promise<SupportSessionRow>;
  abstract elevate(tx: TenantTx, id: string, elevation: Elevation): Promise<SupportSessionRow>;
  /** Ends the open session `id`, or all open sessions if it is omitted. */
  abstract end(
    tx: TenantTx,
    end: { readonly by: string; readonly at: Date },
    id?: string,
  ): Promise<readonly SupportSessionRow[]>;
  abstract consent(tx: TenantTx): Promise<ConsentRow | undefined>;
  /** Reads and locks the consent, so that a concurrent revocation sees the new session. */
  abstract holdConsent(tx: TenantTx): Promise<ConsentRow | undefined>;
  abstract writeConsent(tx: TenantTx, consent: ConsentRow | undefined): Promise<void>;
}
