import { Command } from '@nestjs/cqrs';
import type { Invocation } from '../../tenancy/invocation';

export class SetSupportConsent extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    /** Undefined withdraws the consent. */
    readonly consent: { readonly until: Date | null } | undefined,
  ) {
    super();
  }
}
