import { Controller } from '@nestjs/common';
import { QueryBus } from '@nestjs/cqrs';
import { type Call, Checked, type ResponseOf, Route } from '../../platform/http/route';
import { getClusterMetrics, listFleetMetrics } from './monitoring.schemas';
import { GetClusterMetrics, ListFleetMetrics } from './queries/metrics.query';

@Controller()
export class MonitoringController {
  constructor(private readonly queries: QueryBus) {}

  @Route(getClusterMetrics)
  get(@Checked() call: Call<typeof getClusterMetrics>): Promise<ResponseOf<typeof getClusterMetrics>> {
    return this.queries.execute(new GetClusterMetrics(call, call.params.cluster, call.query.range));
  }

  @Route(listFleetMetrics)
  listFleet(@Checked() call: Call<typeof listFleetMetrics>): Promise<ResponseOf<typeof listFleetMetrics>> {
    return this.queries.execute(new ListFleetMetrics(call.query.limit));
  }
}
