import { Controller } from '@nestjs/common';
import { CommandBus } from '@nestjs/cqrs';
import { invocationOf } from '../../platform/http/invocation-of';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { presentDryRun } from '../clusters/dry-run.schemas';
import { callerOf } from '../clusters/machines/admit-to-machine';
import { MoveControlPlane } from './move.command';
import { moveControlPlane } from './moves.schemas';

@Controller()
export class MovesController {
  constructor(private readonly commands: CommandBus) {}

  @Route(moveControlPlane)
  async move(@Checked() call: Call<typeof moveControlPlane>): Promise<ResponseOf<typeof moveControlPlane>> {
    const request = { ...call.body, cluster: call.params.cluster, isDryRun: call.query.dryRun === 'true' };
    const command = new MoveControlPlane(
      invocationOf(call),
      callerOf(call),
      call.principal.tenantId,
      request,
    );
    return presentDryRun(await this.commands.execute(command));
  }
}
