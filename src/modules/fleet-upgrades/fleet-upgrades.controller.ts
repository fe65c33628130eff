import { Controller } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import { PageTokens } from '../../platform/http/paging';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { invocationOf } from '../../platform/http/invocation-of';
import { startConversion, toConversionRequest } from './conversions.schemas';
import { ControlFleetUpgrade } from './fleet-upgrade.command';
import { GetFleetUpgrade, ListFleetUpgradeClusters, ListFleetUpgrades } from './fleet-upgrade.query';
import {
  abortFleetUpgrade,
  getFleetUpgrade,
  listFleetUpgradeClusters,
  listFleetUpgrades,
  pauseFleetUpgrade,
  presentFleetUpgrade,
  presentFleetUpgradeCluster,
  resumeFleetUpgrade,
  startFleetUpgrade,
  toRequest,
} from './fleet-upgrades.schemas';
import { startOrPreview, type Started } from './start-or-preview';

type Upgrade = ResponseOf<typeof getFleetUpgrade>;

@Controller()
export class FleetUpgradesController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
    private readonly pages: PageTokens,
  ) {}

  @Route(listFleetUpgrades)
  async list(@Checked() call: Call<typeof listFleetUpgrades>): Promise<ResponseOf<typeof listFleetUpgrades>> {
    const paging = this.pages.open(['fleet-upgrades', call.query.of], call.query);
    const query = new ListFleetUpgrades(call.tenant.id, paging.request, call.query.of);
    const page = await this.queries.execute(query);
    return paging.answer(page, presentFleetUpgrade);
  }

  @Route(startFleetUpgrade)
  start(@Checked() call: Call<typeof startFleetUpgrade>): Promise<Started> {
    return startOrPreview(this.commands, this.queries, call, toRequest(call.body));
  }

  @Route(startConversion)
  convert(@Checked() call: Call<typeof startConversion>): Promise<Started> {
    return startOrPreview(this.commands, this.queries, call, toConversionRequest(call.body));
  }

  @Route(getFleetUpgrade)
  async get(@Checked() call: Call<typeof getFleetUpgrade>): Promise<Upgrade> {
    const query = new GetFleetUpgrade(call.tenant.id, call.params.upgrade);
    return presentFleetUpgrade(await this.queries.execute(query));
  }

  @Route(listFleetUpgradeClusters)
  async clusters(
    @Checked() call: Call<typeof listFleetUpgradeClusters>,
  ): Promise<ResponseOf<typeof listFleetUpgradeClusters>> {
    const { tenant, params, query } = call;
    const paging = this.pages.open(['fleet-upgrade-clusters', params.upgrade, query.state], query);
    const page = await this.queries.execute(
      new ListFleetUpgradeClusters(tenant.id, params.upgrade, paging.request, query.state),
    );
    return paging.answer(page, presentFleetUpgradeCluster);
  }

  @Route(pauseFleetUpgrade)
  async pause(@Checked() call: Call<typeof pauseFleetUpgrade>): Promise<Upgrade> {
    const command = new ControlFleetUpgrade(invocationOf(call), call.params.upgrade, 'pause');
    return presentFleetUpgrade(await this.commands.execute(command));
  }

  @Route(resumeFleetUpgrade)
  async resume(@Checked() call: Call<typeof resumeFleetUpgrade>): Promise<Upgrade> {
    const command = new ControlFleetUpgrade(invocationOf(call), call.params.upgrade, 'resume');
    return presentFleetUpgrade(await this.commands.execute(command));
  }

  @Route(abortFleetUpgrade)
  async abort(@Checked() call: Call<typeof abortFleetUpgrade>): Promise<Upgrade> {
    const command = new ControlFleetUpgrade(invocationOf(call), call.params.upgrade, 'abort');
    return presentFleetUpgrade(await this.commands.execute(command));
  }
}
