import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { Page, PageRequest } from '../../platform/http/paging';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { EventRepository, type EventRow } from '../events/event.repository';

export class ListEvents extends Query<Page<EventRow>> {
  constructor(
    readonly tenantId: string,
    readonly cluster: string | undefined,
    readonly page: PageRequest,
  ) {
    super();
  }
}

@QueryHandler(ListEvents)
export class ListEventsHandler implements IQueryHandler<ListEvents> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly events: EventRepository,
  ) {}

  execute({ tenantId, cluster, page }: ListEvents): Promise<Page<EventRow>> {
    return this.work.run(tenantId, (tx) => this.events.list(tx, { cluster }, page));
  }
}
