import { Command } from '@nestjs/cqrs';
import type { Invocation } from '../../tenancy/invocation';
import type { Caller } from '../admit-to-machine';
import type { ClusterMachineRow } from '../cluster.repository';

/** Sets or removes a machine's lock, or its exclusion from automatic replacement. Idempotent. */
export class MarkMachine extends Command<ClusterMachineRow> {
  constructor(
    readonly invocation: Invocation,
    readonly caller: Caller,
    readonly cluster: string,
    readonly machine: string,
    readonly kind: 'lock' | 'keep',
    /** Why the machine is locked or excluded from replacement. Undefined removes the lock or exclusion. */
    readonly reason: string | undefined,
  ) {
    super();
  }
}
