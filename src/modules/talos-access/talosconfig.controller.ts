import { Controller } from '@nestjs/common';
import { CommandBus } from '@nestjs/cqrs';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { invocationOf } from '../../platform/http/invocation-of';
import { IssueTalosconfig } from './issue-talosconfig.command';
import { createTalosconfig } from './talosconfig.schemas';

@Controller()
export class TalosconfigController {
  constructor(private readonly commands: CommandBus) {}

  @Route(createTalosconfig)
  async create(
    @Checked() call: Call<typeof createTalosconfig>,
  ): Promise<ResponseOf<typeof createTalosconfig>> {
    const { cluster } = call.params;
    const { expiresAt, ...issued } = await this.commands.execute(
      new IssueTalosconfig(invocationOf(call), call.principal, cluster, call.body.ttlSeconds),
    );
    return { ...issued, expiresAt: expiresAt.toISOString() };
  }
}
