import { Controller } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { presentFleetUpgrade } from '../fleet-upgrades/fleet-upgrades.schemas';
import { startOrPreview, type Started } from '../fleet-upgrades/start-or-preview';
import { invocationOf } from '../../platform/http/invocation-of';
import { DeclareProviderLost, WithdrawProviderLoss } from './lost-site.command';
import { declareProviderLost, drainProvider, toDrainRequest, withdrawProviderLoss } from './sites.schemas';
import { PreviewProviderAction } from './provider-preview.query';
import { previewProviderAction, type ProviderPreview } from './provider-preview.schemas';

@Controller()
export class SitesController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
  ) {}

  @Route(previewProviderAction)
  preview(@Checked() call: Call<typeof previewProviderAction>): Promise<ProviderPreview> {
    return this.queries.execute(new PreviewProviderAction(call.tenant.id, call.params.name, call.query));
  }

  @Route(drainProvider)
  drain(@Checked() call: Call<typeof drainProvider>): Promise<Started> {
    return startOrPreview(this.commands, this.queries, call, toDrainRequest(call.params.name, call.body));
  }

  @Route(declareProviderLost)
  async declareLost(
    @Checked() call: Call<typeof declareProviderLost>,
  ): Promise<ResponseOf<typeof declareProviderLost>> {
    const command = new DeclareProviderLost(invocationOf(call), call.params.name, call.body);
    return presentFleetUpgrade(await this.commands.execute(command));
  }

  @Route(withdrawProviderLoss)
  async withdrawLoss(@Checked() call: Call<typeof withdrawProviderLoss>): Promise<void> {
    await this.commands.execute(new WithdrawProviderLoss(invocationOf(call), call.params.name));
  }
}
