import { Command } from '@nestjs/cqrs';
import type { Invocation } from '../../tenancy/invocation';

/** Does nothing if the session has ended or expired. */
export class EndSupportSession extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly session: string,
  ) {
    super();
  }
}
