import { Command } from '@nestjs/cqrs';
import type { Invocation } from '../../tenancy/invocation';

/** Invalidates the agent's certificate. Other agents take over its work when its leases expire. */
export class RevokeAgent extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly provider: string,
    readonly agent: string,
  ) {
    super();
  }
}
