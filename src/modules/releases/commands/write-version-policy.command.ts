import { Command } from '@nestjs/cqrs';
import type { PolicyPart } from '../../../domain/version/version-policy';
import type { Invocation } from '../../tenancy/invocation';
import type { NamedPolicy } from '../queries/version-policy.query';

export class WriteVersionPolicy extends Command<void> {
  constructor(
    /** The command runs in the platform tenant. */
    readonly invocation: Invocation,
    readonly named: NamedPolicy,
    readonly policy: PolicyPart,
    readonly etag: string | undefined,
  ) {
    super();
  }
}
