import { Command } from '@nestjs/cqrs';
import type { Invocation } from '../../tenancy/invocation';
import type { Caller } from '../admit-to-machine';

/** Requests a cluster backup and returns the time of the request. The resulting backup is newer than that time. */
export class BackUpCluster extends Command<Date> {
  constructor(
    readonly invocation: Invocation,
    readonly caller: Caller,
    readonly cluster: string,
    readonly reason: string | undefined,
  ) {
    super();
  }
}
