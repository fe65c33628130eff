import { Command } from '@nestjs/cqrs';
import type { Invocation } from '../../tenancy/invocation';
import type { ReleaseView } from '../releases.schemas';

export class WithdrawRelease extends Command<ReleaseView> {
  constructor(
    /** The command runs in the platform tenant. */
    readonly invocation: Invocation,
    readonly version: string,
    readonly reason: string,
    readonly use: string,
  ) {
    super();
  }
}

export class RestoreRelease extends Command<ReleaseView> {
  constructor(
    /** The command runs in the platform tenant. */
    readonly invocation: Invocation,
    readonly version: string,
  ) {
    super();
  }
}
