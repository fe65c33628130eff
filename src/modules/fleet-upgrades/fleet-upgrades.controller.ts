import { Controller } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import { HttpResponse } from '../../platform/http/http-response';
import { PageTokens } from '../../platform/http/paging';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { presentDryRun } from '../clusters/dry-run.schemas';
import { invocationOf } from '../tenancy/invocation-of';
import { ControlFleetUpgrade, StartFleetUpgrade } from './fleet-upgrade.command';
import {
  GetFleetUpgrade,
  ListFleetUpgradeClusters,
  ListFleetUpgrades,
  PreviewFleetUpgrade,
} from './fleet-upgrade.query';
import type { FleetUpgradeRequest } from './fleet-upgrade.repository';
import {
  abortFleetUpgrade,
  drainProvider,
  getFleetUpgrade,
  listFleetUpgradeClusters,
  listFleetUpgrades,
  pauseFleetUpgrade,
  presentFleetUpgrade,
  presentFleetUpgradeCluster,
  resumeFleetUpgrade,
  startFleetUpgrade,
  toDrainRequest,
  toRequest,
} from './fleet-upgrades.schemas';
import { DeclareProviderLost, WithdrawProviderLoss } from './lost-site.command';
import { declareProviderLost, withdrawProviderLoss } from './lost-site.schemas';

type Upgrade = ResponseOf<typeof getFleetUpgrade>;
type Started = HttpResponse<ResponseOf<typeof startFleetUpgrade>>;

@Controller()
export class FleetUpgradesController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
    private readonly pages: PageTokens,
  ) {}

  @Route(listFleetUpgrades)
  async list(@Checked() call: Call<typeof listFleetUpgrades>): Promise<ResponseOf<typeof listFleetUpgrades>> {
    const scope = ['fleet-upgrades'];
    const query = new ListFleetUpgrades(call.tenant.id, this.pages.read(scope, call.query));
    const page = await this.queries.execute(query);
    return this.pages.write(scope, { ...page, items: page.items.map(presentFleetUpgrade) });
  }

  @Route(startFleetUpgrade)
  start(@Checked() call: Call<typeof startFleetUpgrade>): Promise<Started> {
    return this.startOrPreview(call, toRequest(call.body));
  }

  @Route(drainProvider)
  drain(@Checked() call: Call<typeof drainProvider>): Promise<Started> {
    return this.startOrPreview(call, toDrainRequest(call.params.name, call.body));
  }

  @Route(declareProviderLost)
  async declareLost(@Checked() call: Call<typeof declareProviderLost>): Promise<Upgrade> {
    const command = new DeclareProviderLost(invocationOf(call), call.params.name, call.body);
    return presentFleetUpgrade(await this.commands.execute(command));
  }

  @Route(withdrawProviderLoss)
  async withdrawLoss(@Checked() call: Call<typeof withdrawProviderLoss>): Promise<void> {
    await this.commands.execute(new WithdrawProviderLoss(invocationOf(call), call.params.name));
  }

  private async startOrPreview(
    call: Call<typeof startFleetUpgrade> | Call<typeof drainProvider>,
    input: FleetUpgradeRequest,
  ): Promise<Started> {
    if (call.query.dryRun === 'true') {
      const foreseen = await this.queries.execute(new PreviewFleetUpgrade(call.tenant.id, input));
      return new HttpResponse(presentDryRun(foreseen), { status: 200 });
    }
    const started = await this.commands.execute(new StartFleetUpgrade(invocationOf(call), input));
    return new HttpResponse(presentFleetUpgrade(started), {});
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
    const scope = ['fleet-upgrade-clusters', params.upgrade, query.state];
    const page = await this.queries.execute(
      new ListFleetUpgradeClusters(tenant.id, params.upgrade, this.pages.read(scope, query), query.state),
    );
    return this.pages.write(scope, { ...page, items: page.items.map(presentFleetUpgradeCluster) });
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
