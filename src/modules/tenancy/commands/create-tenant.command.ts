import { Command } from '@nestjs/cqrs';
import type { Invocation } from '../invocation';

export class CreateTenant extends Command<{ readonly id: string }> {
  constructor(
    /** The command runs in the platform tenant. */
    readonly invocation: Invocation,
    readonly name: string,
    readonly displayName: string,
  ) {
    super();
  }
}
