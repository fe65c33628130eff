import { Controller } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import { PageTokens } from '../../platform/http/paging';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { invocationOf } from '../../platform/http/invocation-of';
import { CreateMachineJoinToken, RevokeMachineJoinToken, type MachineJoin } from './join-tokens.command';
import { GetMachineJoinToken, ListMachineJoinTokens } from './join-tokens.query';
import {
  createMachineJoinToken,
  getMachineJoinToken,
  listMachineJoinTokens,
  presentJoinToken,
  revokeMachineJoinToken,
} from './join-tokens.schemas';

@Controller()
export class JoinTokensController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
    private readonly pages: PageTokens,
  ) {}

  @Route(createMachineJoinToken)
  create(@Checked() call: Call<typeof createMachineJoinToken>): Promise<MachineJoin> {
    return this.commands.execute(new CreateMachineJoinToken(invocationOf(call), call.body));
  }

  @Route(listMachineJoinTokens)
  async list(
    @Checked() call: Call<typeof listMachineJoinTokens>,
  ): Promise<ResponseOf<typeof listMachineJoinTokens>> {
    const paging = this.pages.open([call.tenant.id, 'machine-join-tokens'], call.query);
    const page = await this.queries.execute(new ListMachineJoinTokens(call.tenant.id, paging.request));
    return paging.answer(page, presentJoinToken);
  }

  @Route(getMachineJoinToken)
  async get(
    @Checked() call: Call<typeof getMachineJoinToken>,
  ): Promise<ResponseOf<typeof getMachineJoinToken>> {
    return presentJoinToken(
      await this.queries.execute(new GetMachineJoinToken(call.tenant.id, call.params.joinToken)),
    );
  }

  @Route(revokeMachineJoinToken)
  async revoke(@Checked() call: Call<typeof revokeMachineJoinToken>): Promise<void> {
    await this.commands.execute(new RevokeMachineJoinToken(invocationOf(call), call.params.joinToken));
  }
}
