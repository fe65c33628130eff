import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { TokenMaker } from '../../domain/access/admit-token';
import type { Page, PageRequest } from '../../platform/http/paging';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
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
  ) {}

  execute({ tenantId, maker, page }: ListInvitations): Promise<Page<InvitationRow>> {
    return this.work.run(tenantId, (tx) => this.invitations.list(tx, page, maker === 'visitor'));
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
