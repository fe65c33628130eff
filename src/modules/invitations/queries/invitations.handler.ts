import { QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { Page } from '../../../platform/http/paging';
import { TenantUnitOfWork } from '../../tenancy/tenant-unit-of-work';
import { InvitationRepository, type InvitationRow } from '../invitation.repository';
import { OpenInvitations, type OpenInvitation } from '../open-invitations';
import { InspectInvitation, ListInvitations } from './invitations.query';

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

@QueryHandler(InspectInvitation)
export class InspectInvitationHandler implements IQueryHandler<InspectInvitation> {
  constructor(private readonly open: OpenInvitations) {}

  execute({ code }: InspectInvitation): Promise<OpenInvitation> {
    return this.open.with(code, (_, open) => Promise.resolve(open));
  }
}
