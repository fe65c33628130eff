import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { Page, PageRequest } from '../../platform/http/paging';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import {
  SupportSessionRepository,
  type ConsentRow,
  type SupportSessionRow,
} from './support-session.repository';

export class ListSupportSessions extends Query<Page<SupportSessionRow>> {
  constructor(
    readonly tenantId: string,
    readonly page: PageRequest,
  ) {
    super();
  }
}

@QueryHandler(ListSupportSessions)
export class ListSupportSessionsHandler implements IQueryHandler<ListSupportSessions> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly sessions: SupportSessionRepository,
  ) {}

  execute({ tenantId, page }: ListSupportSessions): Promise<Page<SupportSessionRow>> {
    return this.work.run(tenantId, (tx) => this.sessions.list(tx, page));
  }
}

export class GetSupportConsent extends Query<ConsentRow | undefined> {
  constructor(readonly tenantId: string) {
    super();
  }
}

@QueryHandler(GetSupportConsent)
export class GetSupportConsentHandler implements IQueryHandler<GetSupportConsent> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly sessions: SupportSessionRepository,
  ) {}

  execute({ tenantId }: GetSupportConsent): Promise<ConsentRow | undefined> {
    return this.work.run(tenantId, (tx) => this.sessions.consent(tx));
  }
}
