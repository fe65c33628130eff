import { Command } from '@nestjs/cqrs';
import type { OperationRow } from '../../operations/operation.repository';
import type { Invocation } from '../../tenancy/invocation';
import type { Caller } from '../admit-to-machine';

/** A platform operator's deletion of a suspended tenant's cluster. Repeating it returns the same operation. */
export class TerminateCluster extends Command<OperationRow> {
  constructor(
    readonly invocation: Invocation,
    readonly caller: Caller,
    readonly name: string,
    /** `force` ends the cluster's deletion protection and pause. */
    readonly input: { readonly reason: string; readonly force: boolean },
  ) {
    super();
  }
}
