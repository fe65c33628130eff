import { Controller } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import { HttpResponse } from '../../platform/http/http-response';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { operationResponse } from '../operations/operation-response';
import { invocationOf } from '../../platform/http/invocation-of';
import { callerOf } from '../clusters/machines/admit-to-machine';
import { DefragmentEtcd } from '../clusters/commands/maintenance.command';
import { defragmentEtcd, getControlPlane } from './control-plane.schemas';
import { presentDryRun } from '../clusters/dry-run.schemas';
import { ExplainCluster } from './explain.query';
import { explainCluster, presentExplain } from './explain.schemas';
import { presentControlPlane } from './present-control-plane';
import { GetControlPlane } from './control-plane.query';
import { PreviewDefragmentation } from '../clusters/queries/preview-change.query';

@Controller()
export class ControlPlaneController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
  ) {}

  @Route(explainCluster)
  async explain(@Checked() call: Call<typeof explainCluster>): Promise<ResponseOf<typeof explainCluster>> {
    return presentExplain(
      await this.queries.execute(new ExplainCluster(invocationOf(call), callerOf(call), call.params.cluster)),
      call,
    );
  }

  @Route(getControlPlane)
  async get(@Checked() call: Call<typeof getControlPlane>): Promise<ResponseOf<typeof getControlPlane>> {
    const query = new GetControlPlane(call.tenant.id, callerOf(call), call.params.cluster);
    return presentControlPlane(await this.queries.execute(query), call);
  }

  @Route(defragmentEtcd)
  async defragment(
    @Checked() call: Call<typeof defragmentEtcd>,
  ): Promise<HttpResponse<ResponseOf<typeof defragmentEtcd> | ReturnType<typeof presentDryRun>>> {
    const { cluster } = call.params;
    if (call.query.dryRun === 'true') {
      const query = new PreviewDefragmentation(call.tenant.id, callerOf(call), cluster);
      const { consequences, blocked } = await this.queries.execute(query);
      return new HttpResponse(presentDryRun(consequences, blocked), { status: 200 });
    }
    const command = new DefragmentEtcd(invocationOf(call), callerOf(call), cluster, call.body.reason);
    return operationResponse(await this.commands.execute(command), call);
  }
}
