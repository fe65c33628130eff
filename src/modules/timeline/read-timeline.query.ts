import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { Page, PageRequest } from '../../platform/http/paging';
import { AuditLog } from '../../database/audit-log';
import { isPlatformRole } from '../../domain/access/roles';
import { admitToCluster, type Caller } from '../clusters/machines/admit-to-machine';
import type { Invocation } from '../../platform/http/invocation';
import { existing } from '../clusters/existing-cluster';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { TimelineRepository, type TimelineRow } from './timeline.repository';

export class ReadTimeline extends Query<Page<TimelineRow>> {
  constructor(
    readonly invocation: Invocation,
    readonly caller: Caller,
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
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, caller, cluster: name, page }: ReadTimeline): Promise<Page<TimelineRow>> {
    return this.work.run(invocation.tenantId, async (tx) => {
      const { id, managed } = existing(await this.timeline.findCluster(tx, name), name);
      if (!isPlatformRole(caller.role)) {
        return this.timeline.list(tx, id, page, 'tenant');
      }
      // Operators cannot see a deleted cluster.
      admitToCluster(
        caller,
        { resource: 'event', verb: 'list' },
        { name, managed: existing(managed ?? undefined, name) },
      );
      await this.audit.allowed(tx, invocation, 'cluster.timeline', `cluster/${name}`);
      return this.timeline.list(tx, id, page, 'operator');
    });
  }
}
