import { Command } from '@nestjs/cqrs';
import type { Call, ResponseOf } from '../../../platform/http/route';
import type { Invocation } from '../../tenancy/invocation';
import type { createMachineJoinToken } from '../join-tokens.schemas';

export type MachineJoin = ResponseOf<typeof createMachineJoinToken>;

export class CreateMachineJoinToken extends Command<MachineJoin> {
  constructor(
    readonly invocation: Invocation,
    readonly options: Call<typeof createMachineJoinToken>['body'],
  ) {
    super();
  }
}

export class RevokeMachineJoinToken extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly id: string,
  ) {
    super();
  }
}
