import { Command } from '@nestjs/cqrs';
import type { OperationRow } from '../../operations/operation.repository';
import type { Invocation } from '../../tenancy/invocation';

/** Retries an upgrade that halted or was aborted. */
export class RetryUpgrade extends Command<OperationRow> {
  constructor(
    readonly invocation: Invocation,
    readonly cluster: string,
  ) {
    super();
  }
}
