import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { Page, PageRequest } from '../../platform/http/paging';
import { existing } from '../clusters/existing-cluster';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { TimelineRepository, type TimelineRow } from './timeline.repository';

export class ReadTimeline extends Query<Page<TimelineRow>> {
  constructor(
    readonly tenantId: string,
    readonly cluster: string,
    readonly page: PageRequest,
  ) {
    super();
  }
}

@QueryHandler(ReadTimeline)
export class ReadTimelineHandler implements IQueryHandler<ReadTimeline> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly timeline: TimelineRepository,
  ) {}

  execute({ tenantId, cluster, page }: ReadTimeline): Promise<Page<TimelineRow>> {
    return this.work.run(tenantId, async (tx) =>
      this.timeline.list(tx, existing(await this.timeline.findCluster(tx, cluster), cluster), page),
    );
  }
}
