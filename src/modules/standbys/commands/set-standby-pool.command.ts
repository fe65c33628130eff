import { Command } from '@nestjs/cqrs';
import type { Invocation } from '../../tenancy/invocation';
import type { PoolKey } from '../standby.repository';

/** Sets how many standbys a pool keeps. A count of 0 removes the pool. */
export class SetStandbyPool extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly key: PoolKey,
    readonly count: number,
  ) {
    super();
  }
}
