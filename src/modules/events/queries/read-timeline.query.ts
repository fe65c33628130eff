import { Query } from '@nestjs/cqrs';
import type { Page, PageRequest } from '../../../platform/http/paging';
import type { TimelineRow } from '../timeline.repository';

export class ReadTimeline extends Query<Page<TimelineRow>> {
  constructor(
    readonly tenantId: string,
    readonly cluster: string,
    readonly page: PageRequest,
  ) {
    super();
  }
}
