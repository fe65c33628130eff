import { Command } from '@nestjs/cqrs';
import type { Hold } from '../../../domain/shared/hold';
import type { Invocation } from '../../tenancy/invocation';

export class FreezePlatform extends Command<Hold> {
  constructor(
    /** The command runs in the platform tenant. */
    readonly invocation: Invocation,
    readonly reason: string,
  ) {
    super();
  }
}

export class UnfreezePlatform extends Command<void> {
  constructor(
    /** The command runs in the platform tenant. */
    readonly invocation: Invocation,
  ) {
    super();
  }
}
