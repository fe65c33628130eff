import { Controller } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import { addPool, removePool } from '../../domain/clusters/worker-pools';
import { HttpResponse } from '../../platform/http/http-response';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { invocationOf } from '../../platform/http/invocation-of';
import { ScaleCluster } from './commands/scale-cluster.command';
import { unlessRefused } from './preview-sync';
import { PreviewScale } from './queries/preview-scale.query';
import { addWorkerPool, removeWorkerPool, scaleCluster } from './scale-cluster.schemas';
import { withSizes } from './scale-request';
import type { Revision } from './stored-template';
import { presentPreview, syncedResponse, type previewTemplate } from './templates.schemas';
import { classPath, type NamedInput } from '../../domain/shared/name-inputs';

type Scaled = HttpResponse<ResponseOf<typeof scaleCluster> | ResponseOf<typeof previewTemplate>>;

@Controller()
export class ScaleClusterController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
  ) {}

  @Route(scaleCluster)
  scale(@Checked() call: Call<typeof scaleCluster>): Promise<Scaled> {
    return this.change(call, withSizes(call.body));
  }

  @Route(addWorkerPool)
  addPool(@Checked() call: Call<typeof addWorkerPool>): Promise<Scaled> {
    const { autoscale, size = 0, ...pool } = call.body;
    const revise: Revision = (spec) => addPool(spec, { ...pool, size: autoscale ?? size });
    const inputs: NamedInput[] = [
      [classPath(pool.name, 'name'), 'machineClass', pool.machineClass],
      [classPath(pool.name, 'size'), 'size', call.body.size],
      [classPath(pool.name, 'autoscale'), 'autoscale', autoscale],
    ];
    return this.change(call, Object.assign(revise, { inputs }));
  }

  @Route(removeWorkerPool)
  removePool(@Checked() call: Call<typeof removeWorkerPool>): Promise<Scaled> {
    return this.change(call, (spec) => removePool(spec, call.body.name));
  }

  private async change(call: Omit<Call<typeof scaleCluster>, 'body'>, revise: Revision): Promise<Scaled> {
    const { params, query } = call;
    if (query.dryRun === 'true') {
      const preview = await this.queries.execute(
        new PreviewScale(call.tenant.id, params.cluster, revise, call.writer),
      );
      return new HttpResponse(presentPreview(unlessRefused(preview)), { status: 200 });
    }
    const { accept, previewToken } = query;
    const command = new ScaleCluster(invocationOf(call), params.cluster, revise, { accept, previewToken });
    return syncedResponse(await this.commands.execute(command), call);
  }
}
