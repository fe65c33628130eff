import { Controller } from '@nestjs/common';
import { QueryBus } from '@nestjs/cqrs';
import { type Call, Checked, type ResponseOf, Route } from '../../platform/http/route';
import { readClusterLogs } from './logs.schemas';
import { ReadClusterLogs } from './queries/read-logs.query';

@Controller()
export class LogsController {
  constructor(private readonly queries: QueryBus) {}

  @Route(readClusterLogs)
  read(@Checked() call: Call<typeof readClusterLogs>): Promise<ResponseOf<typeof readClusterLogs>> {
    return this.queries.execute(new ReadClusterLogs(call));
  }
}
