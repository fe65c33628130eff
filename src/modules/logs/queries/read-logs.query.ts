import { Query } from '@nestjs/cqrs';
import type { Call, ResponseOf } from '../../../platform/http/route';
import { readClusterLogs } from '../logs.schemas';

export class ReadClusterLogs extends Query<ResponseOf<typeof readClusterLogs>> {
  constructor(readonly call: Call<typeof readClusterLogs>) {
    super();
  }
}
