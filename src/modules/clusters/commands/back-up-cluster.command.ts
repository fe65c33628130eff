import { Command } from '@nestjs/cqrs';
import type { Invocation } from '../../tenancy/invocation';

/** Requests a backup and returns the request time, which the resulting backup is newer than. */
export class BackUpCluster extends Command<Date> {
  constructor(
    readonly invocation: Invocation,
    readonly cluster: string,
  ) {
    super();
  }
}
