import { Command, Query } from '@nestjs/cqrs';
import type { Page, PageRequest } from '../../platform/http/paging';
import type { Call, ResponseOf } from '../../platform/http/route';
import type { Invocation } from '../tenancy/invocation';
import type { JoinTokenRow } from './join-token.repository';
import type { createMachineJoinToken } from './join-tokens.schemas';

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

export class ListMachineJoinTokens extends Query<Page<JoinTokenRow>> {
  constructor(
    readonly tenantId: string,
    readonly page: PageRequest,
  ) {
    super();
  }
}
