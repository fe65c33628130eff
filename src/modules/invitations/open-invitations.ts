import { Injectable } from '@nestjs/common';
import { suspensionOf } from '../../domain/access/check-tenant-state';
import { stateOfInvitation } from '../../domain/access/invitation';
import { DomainError } from '../../domain/shared/errors';
import { hashToken } from '../../platform/api-token';
import { TenantUnitOfWork, type TenantTx } from '../../database/tenant-unit-of-work';
import { InviterRepository } from '../tenancy/inviter.repository';
import { TenantRepository, type TenantRow } from '../access/tenant.repository';
import { InvitationRepository, type InvitationRow } from './invitation.repository';

export interface OpenInvitation {
  readonly invitation: InvitationRow;
  readonly tenant: TenantRow;
}

/** Unknown, used, revoked and expired invitations get the same error. */
export const invitationInvalid = (): DomainError => new DomainError('not-found', 'INVITATION_INVALID', '');

/** Resolves the secret of an invitation link. */
@Injectable()
export class OpenInvitations {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly invitations: InvitationRepository,
    private readonly tenants: TenantRepository,
    private readonly inviters: InviterRepository,
  ) {}

  /** Runs `use` with the tenant locked, so that only one link can create the first admin. */
  async with<T>(code: string, use: (tx: TenantTx, open: OpenInvitation) => Promise<T>): Promise<T> {
    const place = await this.invitations.locate(hashToken(code));
    if (place === undefined) {
      throw invitationInvalid();
    }
    return this.work.run(place.tenantId, async (tx) => {
      const tenant = await this.tenants.lock(tx);
      const invitation = await this.invitations.find(tx, place.id);
      if (
        invitation === undefined ||
        tenant.deletedAt !== null ||
        stateOfInvitation(invitation, new Date()) !== 'Open'
      ) {
        throw invitationInvalid();
      }
      if ((await this.inviters.voidAmong([invitation.id])).size > 0) {
        throw invitationInvalid();
      }
      const suspended = suspensionOf(tenant);
      if (suspended !== undefined) {
        throw suspended;
      }
      return use(tx, { invitation, tenant });
    });
  }
}
