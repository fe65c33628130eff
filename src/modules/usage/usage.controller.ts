import { Controller } from '@nestjs/common';
import { QueryBus } from '@nestjs/cqrs';
import { HttpResponse } from '../../platform/http/http-response';
import { Checked, Route, type Call } from '../../platform/http/route';
import { GetUsage } from './get-usage.query';
import { EXPORTS, usageCsv } from './usage-csv';
import {
  exportFleetUsage,
  exportUsage,
  getFleetUsage,
  getUsage,
  requestOf,
  type UsageReport,
} from './usage.schemas';

const asCsv = (
  report: UsageReport,
  { of, labels, clusterLabels = [] }: Call<typeof exportUsage>['query'],
): HttpResponse<string> =>
  new HttpResponse(usageCsv(report, of, { tenant: labels?.split(',') ?? [], cluster: clusterLabels }), {
    headers: {
      'content-type': 'text/csv',
      'content-disposition': `attachment; filename="${EXPORTS[of].fileName}-${report.from.slice(0, 10)}.csv"`,
    },
  });

@Controller()
export class UsageController {
  constructor(private readonly queries: QueryBus) {}

  @Route(getUsage)
  get(@Checked() call: Call<typeof getUsage>): Promise<UsageReport> {
    return this.queries.execute(new GetUsage(call.tenant, requestOf(call.query)));
  }

  @Route(exportUsage)
  async export(@Checked() call: Call<typeof exportUsage>): Promise<HttpResponse<string>> {
    return asCsv(await this.queries.execute(new GetUsage(call.tenant, requestOf(call.query))), call.query);
  }

  @Route(getFleetUsage)
  getFleet(@Checked() call: Call<typeof getFleetUsage>): Promise<UsageReport> {
    return this.queries.execute(new GetUsage('fleet', requestOf(call.query)));
  }

  @Route(exportFleetUsage)
  async exportFleet(@Checked() call: Call<typeof exportFleetUsage>): Promise<HttpResponse<string>> {
    return asCsv(await this.queries.execute(new GetUsage('fleet', requestOf(call.query))), call.query);
  }
}
