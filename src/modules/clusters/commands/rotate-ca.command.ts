import { Command } from '@nestjs/cqrs';
import type { OperationRow } from '../../operations/operation.repository';
import type { Invocation } from '../../tenancy/invocation';

/** Rotates the cluster CAs, invalidating certificates signed by the old ones. */
export class RotateCa extends Command<OperationRow> {
  constructor(
    readonly invocation: Invocation,
    readonly cluster: string,
    readonly input: { readonly reason: string; readonly graceSeconds: number },
  ) {
    super();
  }
}
