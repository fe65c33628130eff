import { Query } from '@nestjs/cqrs';
import type { TokenMaker } from '../../../domain/access/admit-token';
import type { Page, PageRequest } from '../../../platform/http/paging';
import type { InvitationRow } from '../invitation.repository';
import type { OpenInvitation } from '../open-invitations';

export class ListInvitations extends Query<Page<InvitationRow>> {
  constructor(
    readonly tenantId: string,
    readonly maker: TokenMaker,
    readonly page: PageRequest,
  ) {
    super();
  }
}

export class InspectInvitation extends Query<OpenInvitation> {
  constructor(readonly code: string) {
    super();
  }
}
