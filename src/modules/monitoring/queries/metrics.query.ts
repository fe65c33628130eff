import { Query } from '@nestjs/cqrs';
import type { MetricsRange } from '../../../domain/monitoring/time-series';
import type { RequestContext } from '../../../platform/http/request-context';
import type { ResponseOf } from '../../../platform/http/route';
import { getClusterMetrics, listFleetMetrics } from '../monitoring.schemas';

export class GetClusterMetrics extends Query<ResponseOf<typeof getClusterMetrics>> {
  constructor(
    readonly caller: RequestContext,
    readonly cluster: string,
    readonly range: MetricsRange,
  ) {
    super();
  }
}

export class ListFleetMetrics extends Query<ResponseOf<typeof listFleetMetrics>> {
  constructor(readonly limit: number) {
    super();
  }
}
