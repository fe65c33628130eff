import { Controller } from '@nestjs/common';
import { QueryBus } from '@nestjs/cqrs';
import { HttpResponse } from '../../platform/http/http-response';
import { Checked, Route, type Call } from '../../platform/http/route';
import { GetUsage } from './get-usage.query';
import {
  addressUsageCsv,
  exportFleetUsage,
  exportUsage,
  getFleetUsage,
  getUsage,
  periodOf,
  totalsCsv,
  usageCsv,
  workerUsageCsv,
  type UsageReport,
} from './usage.schemas';

const EXPORTS = {
  'control-planes': { name: 'usage', toCsv: usageCsv },
  workers: { name: 'worker-usage', toCsv: workerUsageCsv },
  'service-addresses': { name: 'service-address-usage', toCsv: addressUsageCsv },
  totals: { name: 'usage-totals', toCsv: totalsCsv },
} as const;

const asCsv = (report: UsageReport, of: keyof typeof EXPORTS): HttpResponse<string> =>
  new HttpResponse(EXPORTS[of].toCsv(report), {
    headers: {
      'content-type': 'text/csv',
      'content-disposition': `attachment; filename="${EXPORTS[of].name}-${report.from.slice(0, 10)}.csv"`,
    },
  });

@Controller()
export class UsageController {
  constructor(private readonly queries: QueryBus) {}

  @Route(getUsage)
  get(@Checked() call: Call<typeof getUsage>): Promise<UsageReport> {
    return this.queries.execute(new GetUsage(call.tenant, periodOf(call.query)));
  }

  @Route(exportUsage)
  async export(@Checked() call: Call<typeof exportUsage>): Promise<HttpResponse<string>> {
    return asCsv(await this.queries.execute(new GetUsage(call.tenant, periodOf(call.query))), call.query.of);
  }

  @Route(getFleetUsage)
  getFleet(@Checked() call: Call<typeof getFleetUsage>): Promise<UsageReport> {
    return this.queries.execute(new GetUsage('fleet', periodOf(call.query)));
  }

  @Route(exportFleetUsage)
  async exportFleet(@Checked() call: Call<typeof exportFleetUsage>): Promise<HttpResponse<string>> {
    return asCsv(await this.queries.execute(new GetUsage('fleet', periodOf(call.query))), call.query.of);
  }
}
