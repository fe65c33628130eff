import { Command, Query } from '@nestjs/cqrs';
import type { Breaker } from '../../domain/fleet/remediation-breaker';
import type { Invocation } from '../tenancy/invocation';

export class ListBreakers extends Query<readonly Breaker[]> {}

export class ReleaseBreakers extends Command<readonly Breaker[]> {
  constructor(
    /** tenantId is the platform's. */
    readonly invocation: Invocation,
    readonly reason: string,
    /** Undefined: all open breakers. */
    readonly id: string | undefined,
  ) {
    super();
  }
}
