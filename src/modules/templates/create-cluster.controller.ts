import { Controller } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import { HttpResponse } from '../../platform/http/http-response';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { invocationOf } from '../../platform/http/invocation-of';
import { SyncTemplate } from './commands/sync-template.command';
import { createCluster, type ClusterOrder } from './create-cluster.schemas';
import { unlessRefused } from './preview-sync';
import { DraftTemplate } from './queries/draft-template.query';
import { PreviewTemplate } from './queries/preview-template.query';
import { presentPreview, syncedResponse, type previewTemplate } from './templates.schemas';
import { classPath, TEMPLATE_PATHS, type NamedInput } from '../../domain/shared/name-inputs';
import { previewInRequestTerms, syncInRequestTerms } from './in-request-terms';

const TERMS = { allowUnprotected: false };

const inputsOf = (order: ClusterOrder): NamedInput[] => [
  [TEMPLATE_PATHS.name, 'name', order.name],
  [TEMPLATE_PATHS.labels, 'labels', order.labels],
  [TEMPLATE_PATHS.size, 'size', order.size],
  [TEMPLATE_PATHS.talos, 'talosVersion', order.talosVersion],
  [TEMPLATE_PATHS.kubernetes, 'kubernetesVersion', order.kubernetesVersion],
  [classPath('workers', 'name'), 'machineClass', order.machineClass],
  [classPath('workers', 'size'), 'workers', order.workers],
];

@Controller()
export class CreateClusterController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
  ) {}

  @Route(createCluster)
  async create(
    @Checked() call: Call<typeof createCluster>,
  ): Promise<HttpResponse<ResponseOf<typeof createCluster> | ResponseOf<typeof previewTemplate>>> {
    const { tenant, body, query } = call;
    const source = await this.queries.execute(new DraftTemplate(tenant.id, body));
    if (query.dryRun === 'true') {
      const preview = await previewInRequestTerms(
        inputsOf(body),
        this.queries.execute(new PreviewTemplate(tenant.id, source, TERMS)),
      );
      return new HttpResponse(presentPreview(unlessRefused(preview)), { status: 200 });
    }
    const terms = { ...TERMS, previewToken: query.previewToken };
    const command = new SyncTemplate(invocationOf(call), { ...source, basis: null }, terms);
    const synced = await syncInRequestTerms(inputsOf(body), this.commands.execute(command));
    return syncedResponse(synced, call);
  }
}
