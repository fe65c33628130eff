import { Command } from '@nestjs/cqrs';
import type { Invocation } from '../../tenancy/invocation';
import type { Caller } from '../admit-to-machine';
import type { ClusterMachineRow } from '../cluster.repository';

/** Sets or removes a lock, or an exclusion from automatic replacement. Idempotent. */
export class MarkMachine extends Command<ClusterMachineRow> {
  constructor(
    readonly invocation: Invocation,
    readonly caller: Caller,
    readonly cluster: string,
    readonly machine: string,
    readonly kind: 'lock' | 'keep',
    /** The reason for the mark; undefined removes the mark. */
    readonly reason: string | undefined,
  ) {
    super();
  }
}
