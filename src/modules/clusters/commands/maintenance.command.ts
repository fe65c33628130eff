import { Command } from '@nestjs/cqrs';
import type { RequestedRepair } from '../../../domain/machine/repair';
import type { OperationRow } from '../../operations/operation.repository';
import type { Invocation } from '../../tenancy/invocation';
import type { Caller } from '../admit-to-machine';

/** Requests a repair of a managed machine. The planner checks it, and a refusal fails the operation. */
export class RepairMachine extends Command<OperationRow> {
  constructor(
    readonly invocation: Invocation,
    readonly caller: Caller,
    readonly cluster: string,
    readonly machine: string,
    readonly kind: RequestedRepair,
    readonly reason: string,
  ) {
    super();
  }
}

/** Requests the defragmentation of a managed etcd. The planner checks it, and a refusal fails the operation. */
export class DefragmentEtcd extends Command<OperationRow> {
  constructor(
    readonly invocation: Invocation,
    readonly caller: Caller,
    readonly cluster: string,
    readonly reason: string,
  ) {
    super();
  }
}
