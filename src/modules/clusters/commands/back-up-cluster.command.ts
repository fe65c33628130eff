import { Command } from '@nestjs/cqrs';
import type { Invocation } from '../../tenancy/invocation';

/** Requests a cluster backup and returns the time of the request. The resulting backup is newer than that time. */
export class BackUpCluster extends Command<Date> {
  constructor(
    readonly invocation: Invocation,
    readonly cluster: string,
  ) {
    super();
  }
}
