import { Command } from '@nestjs/cqrs';
import type { Invocation } from '../../tenancy/invocation';
import type { ClusterRow } from '../cluster.repository';

export class SetDeletionProtection extends Command<ClusterRow> {
  constructor(
    readonly invocation: Invocation,
    readonly cluster: string,
    readonly isProtected: boolean,
  ) {
    super();
  }
}
