import { Controller } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import { HttpResponse } from '../../platform/http/http-response';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { operationHeaders } from '../operations/operation-headers';
import { invocationOf } from '../tenancy/invocation-of';
import { ScaleCluster } from './commands/scale-cluster.command';
import { PreviewScale } from './queries/preview-scale.query';
import { unlessRefused } from './preview-sync';
import { scaleCluster } from './scale-cluster.schemas';
import { presentPreview, presentSynced, type previewTemplate } from './templates.schemas';

@Controller()
export class ScaleClusterController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
  ) {}

  @Route(scaleCluster)
  async scale(
    @Checked() call: Call<typeof scaleCluster>,
  ): Promise<HttpResponse<ResponseOf<typeof scaleCluster> | ResponseOf<typeof previewTemplate>>> {
    const { params, body, query } = call;
    if (query.dryRun === 'true') {
      const preview = await this.queries.execute(new PreviewScale(call.tenant.id, params.cluster, body));
      return new HttpResponse(presentPreview(unlessRefused(preview)), { status: 200 });
    }
    const command = new ScaleCluster(invocationOf(call), params.cluster, body, query.previewToken);
    const synced = await this.commands.execute(command);
    return new HttpResponse(presentSynced(synced), {
      headers: operationHeaders(call.tenant, synced.operation),
    });
  }
}
