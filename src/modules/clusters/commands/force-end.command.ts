import { Command } from '@nestjs/cqrs';
import type { Invocation } from '../../tenancy/invocation';
import type { Caller } from '../admit-to-machine';
import type { ClusterMachineRow } from '../cluster.repository';

/** Deletes a stuck machine's record without waiting for its offline provider. The machine may still exist. */
export class ForceEnd extends Command<ClusterMachineRow> {
  constructor(
    readonly invocation: Invocation,
    readonly caller: Caller,
    readonly cluster: string,
    readonly machine: string,
    readonly reason: string,
  ) {
    super();
  }
}
