import { Command } from '@nestjs/cqrs';
import type { Invocation } from '../../tenancy/invocation';
import type { Caller } from '../admit-to-machine';
import type { ClusterMachineRow } from '../cluster.repository';

/**
 * Deletes a machine's record without waiting for its offline provider; the machine may still exist. Only for forceable
 * machines. Idempotent.
 */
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
