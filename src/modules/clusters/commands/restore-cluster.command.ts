import { Command } from '@nestjs/cqrs';
import type { OperationRow } from '../../operations/operation.repository';
import type { Invocation } from '../../tenancy/invocation';

export class RestoreCluster extends Command<OperationRow> {
  constructor(
    readonly invocation: Invocation,
    readonly cluster: string,
    readonly input: { readonly backup: string; readonly reason: string },
  ) {
    super();
  }
}
