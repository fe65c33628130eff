import { Query } from '@nestjs/cqrs';
import type { TenantRef } from '../../../domain/access/principal';
import type { Call } from '../../../platform/http/route';
import { type PrometheusTarget, scrapeCluster } from '../prometheus/prometheus.schemas';

export class ListPrometheusTargets extends Query<PrometheusTarget[]> {
  constructor(
    /** `fleet` stands for the managed control planes of all tenants. */
    readonly scope: TenantRef | 'fleet',
    readonly detail: 'summary' | 'full',
  ) {
    super();
  }
}

export class ScrapeCluster extends Query<Iterable<Buffer> | AsyncIterable<Buffer>> {
  constructor(
    readonly call: Call<typeof scrapeCluster>,
    /** Must abort when the response ends, to free the scrape's resources. */
    readonly ended: AbortSignal,
  ) {
    super();
  }
}
