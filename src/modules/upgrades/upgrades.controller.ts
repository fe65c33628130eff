import { Controller } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import type { HttpResponse } from '../../platform/http/http-response';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { callerOf } from '../clusters/machines/admit-to-machine';
import { GetCluster } from '../clusters/queries/clusters.query';
import { operationResponse } from '../operations/operation-response';
import { syncedResponse } from '../templates/templates.schemas';
import { invocationOf } from '../../platform/http/invocation-of';
import { ApplyPendingRetry } from './apply-pending-retry.query';
import { PlanUpgrade } from './plan-upgrade.query';
import { RetryUpgrade } from './retry-upgrade.command';
import { SetUpgradeHold } from './set-upgrade-hold.command';
import { StartUpgrade } from './start-upgrade.command';
import { planUpgrade, presentUpgradePlan, startUpgrade } from './upgrade-plan.schemas';
import {
  abortUpgrade,
  getUpgradeRun,
  pauseUpgrade,
  presentUpgradeRun,
  resumeUpgrade,
  retryUpgrade,
} from './upgrades.schemas';

@Controller()
export class UpgradesController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
  ) {}

  @Route(getUpgradeRun)
  async upgrade(@Checked() call: Call<typeof getUpgradeRun>): Promise<ResponseOf<typeof getUpgradeRun>> {
    const cluster = await this.queries.execute(new GetCluster(call.tenant.id, call.params.cluster));
    return presentUpgradeRun(await this.queries.execute(new ApplyPendingRetry(call.tenant.id, cluster)));
  }

  @Route(planUpgrade)
  async plan(@Checked() call: Call<typeof planUpgrade>): Promise<ResponseOf<typeof planUpgrade>> {
    const { cluster } = call.params;
    const query = new PlanUpgrade(call.tenant.id, cluster, call.body, { ...call.body, writer: call.writer });
    return presentUpgradePlan(await this.queries.execute(query));
  }

  @Route(startUpgrade)
  async start(
    @Checked() call: Call<typeof startUpgrade>,
  ): Promise<HttpResponse<ResponseOf<typeof startUpgrade>>> {
    const terms = { ...call.body, accept: call.query.accept };
    const command = new StartUpgrade(invocationOf(call), call.params.cluster, call.body, terms);
    return syncedResponse(await this.commands.execute(command), call);
  }

  @Route(pauseUpgrade)
  async pauseUpgrade(@Checked() call: Call<typeof pauseUpgrade>): Promise<ResponseOf<typeof pauseUpgrade>> {
    const input = { kind: 'paused', reason: call.body.reason } as const;
    return this.hold(new SetUpgradeHold(invocationOf(call), call.params.cluster, input));
  }

  @Route(resumeUpgrade)
  async resumeUpgrade(
    @Checked() call: Call<typeof resumeUpgrade>,
  ): Promise<ResponseOf<typeof resumeUpgrade>> {
    return this.hold(new SetUpgradeHold(invocationOf(call), call.params.cluster, undefined));
  }

  @Route(abortUpgrade)
  async abortUpgrade(@Checked() call: Call<typeof abortUpgrade>): Promise<ResponseOf<typeof abortUpgrade>> {
    const input = { kind: 'aborted', reason: call.body.reason } as const;
    return this.hold(new SetUpgradeHold(invocationOf(call), call.params.cluster, input));
  }

  @Route(retryUpgrade)
  async retryUpgrade(
    @Checked() call: Call<typeof retryUpgrade>,
  ): Promise<HttpResponse<ResponseOf<typeof retryUpgrade>>> {
    const command = new RetryUpgrade(invocationOf(call), callerOf(call), call.params.cluster);
    return operationResponse(await this.commands.execute(command), call);
  }

  private async hold(command: SetUpgradeHold): Promise<ResponseOf<typeof pauseUpgrade>> {
    const cluster = await this.commands.execute(command);
    const { tenantId } = command.invocation;
    return presentUpgradeRun(await this.queries.execute(new ApplyPendingRetry(tenantId, cluster)));
  }
}
