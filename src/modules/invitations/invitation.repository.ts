import type { InvitationMethod, InvitationTimes } from '../../domain/access/invitation';
import type { TokenRole } from '../../domain/access/roles';
import type { Page, PageRequest } from '../../platform/http/paging';
import type { TenantTx } from '../tenancy/tenant-unit-of-work';

export interface InvitationRow extends InvitationTimes {
  readonly id: string;
  readonly tenantId: string;
  readonly name: string;
  readonly role: TokenRole;
  readonly method: InvitationMethod;
  /** An operator created it for the tenant's first admin. */
  readonly firstAdmin: boolean;
  readonly createdBy: string;
  readonly createdAt: Date;
}

export interface NewInvitation
  extends Pick<InvitationRow, 'name' | 'role' | 'method' | 'firstAdmin' | 'createdBy' | 'expiresAt'> {
  readonly hash: Uint8Array<ArrayBuffer>;
}

export abstract class InvitationRepository {
  /** Finds the tenant of an invitation's secret. This lookup crosses tenants, because the link names none. */
  abstract locate(hash: Uint8Array<ArrayBuffer>): Promise<Pick<InvitationRow, 'id' | 'tenantId'> | undefined>;
  /** Newest first. */
  abstract list(tx: TenantTx, page: PageRequest, onlyFirstAdmin: boolean): Promise<Page<InvitationRow>>;
  abstract find(tx: TenantTx, id: string): Promise<InvitationRow | undefined>;
  abstract countOpen(tx: TenantTx, now: Date): Promise<number>;
  abstract create(tx: TenantTx, invitation: NewInvitation): Promise<InvitationRow>;
  /** Returns false if it was accepted or revoked before. */
  abstract close(
    tx: TenantTx,
    id: string,
    how: { readonly acceptedAt: Date } | { readonly revokedAt: Date },
  ): Promise<boolean>;
}
