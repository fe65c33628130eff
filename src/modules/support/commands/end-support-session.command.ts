import { Command } from '@nestjs/cqrs';
import type { Invocation } from '../../tenancy/invocation';

/** Ends a support session, unless it has already ended or expired. */
export class EndSupportSession extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly session: string,
  ) {
    super();
  }
}
