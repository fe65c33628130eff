import { Command } from '@nestjs/cqrs';
import type { OperationRow } from '../../operations/operation.repository';
import type { Invocation } from '../../tenancy/invocation';
import type { Caller } from '../admit-to-machine';

/**
 * Requests a machine's replacement. All checks of automatic remediation apply except the health timeout; a refusal
 * fails the operation. Repeating the request returns the same operation.
 */
export class ReplaceMachine extends Command<OperationRow> {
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
