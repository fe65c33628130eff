import { Command } from '@nestjs/cqrs';
import type { Breaker } from '../../../domain/fleet/remediation-breaker';
import type { Invocation } from '../../tenancy/invocation';

export class ReleaseBreakers extends Command<readonly Breaker[]> {
  constructor(
    /** The command runs in the platform tenant. */
    readonly invocation: Invocation,
    readonly reason: string,
    /** The breaker to release; undefined releases all open ones. */
    readonly id: string | undefined,
  ) {
    super();
  }
}
