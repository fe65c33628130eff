import { Command } from '@nestjs/cqrs';
import type { Caller } from '../../clusters/admit-to-machine';
import type { Invocation } from '../../tenancy/invocation';

/** Starts a cluster's planned upgrades, and the work that waits for its window. An operator must give a reason. */
export class StartMaintenance extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly cluster: string,
    readonly override?: { readonly caller: Caller; readonly reason: string },
  ) {
    super();
  }
}

/** Moves a cluster's automatic upgrades back by a week. */
export class PostponeMaintenance extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly cluster: string,
  ) {
    super();
  }
}
