import { Command } from '@nestjs/cqrs';
import type { Invocation } from '../../tenancy/invocation';
import type { ClusterRow } from '../cluster.repository';

export class SetClusterPause extends Command<ClusterRow> {
  constructor(
    readonly invocation: Invocation,
    readonly cluster: string,
    /** The pause reason; undefined resumes. */
    readonly reason: string | undefined,
  ) {
    super();
  }
}
