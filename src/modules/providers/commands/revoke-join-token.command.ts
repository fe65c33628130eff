import { Command } from '@nestjs/cqrs';
import type { Invocation } from '../../tenancy/invocation';

/** Stops new registrations. Agents that already registered keep their certificates. */
export class RevokeJoinToken extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly provider: string,
    readonly id: string,
  ) {
    super();
  }
}
