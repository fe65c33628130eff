import { Command } from '@nestjs/cqrs';
import type { OperationRow } from '../../operations/operation.repository';
import type { Invocation } from '../../tenancy/invocation';

/** Requests a cluster's deletion. Repeating it returns the same operation. */
export class DeleteCluster extends Command<OperationRow> {
  constructor(
    readonly invocation: Invocation,
    readonly name: string,
    /** The caller's If-Match header. If undefined, any version of the cluster may be deleted. */
    readonly etag: string | undefined,
  ) {
    super();
  }
}
