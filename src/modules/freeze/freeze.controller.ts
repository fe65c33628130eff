import { Controller } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { invocationOf } from '../../platform/http/invocation-of';
import { FreezePlatform, UnfreezePlatform } from './freeze.command';
import { ReadFreeze } from './freeze.query';
import { freezePlatform, getFreeze, presentFreeze, unfreezePlatform } from './freeze.schemas';

@Controller()
export class FreezeController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
  ) {}

  @Route(getFreeze)
  async get(@Checked() call: Call<typeof getFreeze>): Promise<ResponseOf<typeof getFreeze>> {
    return presentFreeze(await this.queries.execute(new ReadFreeze(call.principal)), call.principal);
  }

  @Route(freezePlatform)
  async freeze(@Checked() call: Call<typeof freezePlatform>): Promise<ResponseOf<typeof freezePlatform>> {
    const freeze = await this.commands.execute(new FreezePlatform(invocationOf(call), call.body.reason));
    return presentFreeze({ freeze }, call.principal);
  }

  @Route(unfreezePlatform)
  unfreeze(@Checked() call: Call<typeof unfreezePlatform>): Promise<void> {
    return this.commands.execute(new UnfreezePlatform(invocationOf(call)));
  }
}
