import { Controller } from '@nestjs/common';
import { QueryBus } from '@nestjs/cqrs';
import { PageTokens } from '../../platform/http/paging';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { isPlatformRole } from '../../domain/access/roles';
import { belongsToTenant, callerOf } from '../clusters/machines/admit-to-machine';
import { invocationOf } from '../../platform/http/invocation-of';
import { listEvents, presentEvent } from '../events/events.schemas';
import { ListEvents } from './list-events.query';
import { ReadTimeline } from './read-timeline.query';
import { presentTimelineEntry, readTimeline } from './timeline.schemas';

@Controller()
export class EventsController {
  constructor(
    private readonly queries: QueryBus,
    private readonly pages: PageTokens,
  ) {}

  @Route(listEvents)
  async list(@Checked() call: Call<typeof listEvents>): Promise<ResponseOf<typeof listEvents>> {
    if (isPlatformRole(call.principal.role)) {
      throw belongsToTenant(
        callerOf(call),
        { resource: 'event', verb: 'list' },
        'the events belong to the tenant',
      );
    }
    const paging = this.pages.open([call.tenant.id, 'events', call.query.cluster], call.query);
    const query = new ListEvents(call.tenant.id, call.query.cluster, paging.request);
    const page = await this.queries.execute(query);
    return paging.answer(page, presentEvent);
  }

  @Route(readTimeline)
  async timeline(@Checked() call: Call<typeof readTimeline>): Promise<ResponseOf<typeof readTimeline>> {
    const { cluster } = call.params;
    const paging = this.pages.open([call.tenant.id, 'timeline', cluster], call.query);
    const query = new ReadTimeline(invocationOf(call), callerOf(call), cluster, paging.request);
    const page = await this.queries.execute(query);
    return paging.answer(page, presentTimelineEntry);
  }
}
