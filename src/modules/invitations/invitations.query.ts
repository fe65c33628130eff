import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { TokenMaker } from '../../domain/access/admit-token';
import { stateOfInvitation } from '../../domain/access/invitation';
import type { Page, PageRequest } from '../../platform/http/paging';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { InviterRepository } from '../tenancy/inviter.repository';
import { InvitationRepository, type InvitationRow } from './invitation.repository';
import { OpenInvitations, type OpenInvitation } from './open-invitations';

export class ListInvitations extends Query<Page<InvitationRow>> {
  constructor(
    readonly tenantId: string,
    readonly maker: TokenMaker,
    readonly page: PageRequest,
  ) {
    super();
  }
}

@QueryHandler(ListInvitations)
export class ListInvitationsHandler implements IQueryHandler<ListInvitations> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly invitations: InvitationRepository,
    private readonly inviters: InviterRepository,
  ) {}

  /** An invitation that cannot be accepted is listed as revoked. */
  async execute({ tenantId, maker, page }: ListInvitations): Promise<Page<InvitationRow>> {
    const found = await this.work.run(tenantId, (tx) => this.invitations.list(tx, page, maker === 'visitor'));
    const now = new Date();
    const open = found.items.filter((row) => stateOfInvitation(row, now) === 'Open');
    const voided = await this.inviters.voidAmong(open.map(({ id }) => id));
    return {
      ...found,
      items: found.items.map((row) => (voided.has(row.id) ? { ...row, revokedAt: now } : row)),
    };
  }
}

export class InspectInvitation extends Query<OpenInvitation> {
  constructor(readonly code: string) {
    super();
  }
}

@QueryHandler(InspectInvitation)
export class InspectInvitationHandler implements IQueryHandler<InspectInvitation> {
  constructor(private readonly open: OpenInvitations) {}

  execute({ code }: InspectInvitation): Promise<OpenInvitation> {
    return this.open.with(code, (_, open) => Promise.resolve(open));
  }
}
