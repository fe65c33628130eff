import { Command } from '@nestjs/cqrs';
import type { Invocation } from '../../tenancy/invocation';

export class SetSupportConsent extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    /** The tenant's consent to support access; undefined withdraws it. */
    readonly consent: { readonly until: Date | null } | undefined,
  ) {
    super();
  }
}
