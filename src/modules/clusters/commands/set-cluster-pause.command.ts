import { Command } from '@nestjs/cqrs';
import type { Invocation } from '../../tenancy/invocation';
import type { Caller } from '../admit-to-machine';
import type { ClusterRow } from '../cluster.repository';

export class SetClusterPause extends Command<ClusterRow> {
  constructor(
    readonly invocation: Invocation,
    readonly caller: Caller,
    readonly cluster: string,
    /** Why the cluster is paused. Undefined resumes the cluster. */
    readonly reason: string | undefined,
  ) {
    super();
  }
}
