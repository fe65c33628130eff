import { Controller, Ip } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import { HttpResponse } from '../../platform/http/http-response';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { DeleteCluster } from '../clusters/commands/delete-cluster.command';
import { operationResponse } from '../operations/operation-response';
import type { OperationView } from '../operations/operations.schemas';
import { invocationOf } from '../../platform/http/invocation-of';
import { ExportTemplate } from './commands/export-template.command';
import { SyncTemplate } from './commands/sync-template.command';
import type { ChangeTerms } from './ports/template-compiler';
import { TemplateRunner } from './ports/template-runner';
import { PreviewAccess } from './preview-access';
import { unlessRefused } from './preview-sync';
import { ConvertTemplate } from './queries/convert-template.query';
import { ListRevisions } from './queries/list-revisions.query';
import { CheckTemplate } from './queries/check-template.query';
import { CompileTemplate } from './queries/compile-template.query';
import { GetTemplateStatus } from './queries/template-status.query';
import { PreviewTemplate } from './queries/preview-template.query';
import { exportTemplate, listRevisions, presentRevision } from './template-history.schemas';
import {
  convertTemplate,
  deleteTemplate,
  presentCheck,
  presentPreview,
  presentStatus,
  syncedResponse,
  previewTemplate,
  renderTemplate,
  syncTemplate,
  templateStatus,
  validateTemplate,
} from './templates.schemas';

const termsOf = ({
  query,
  principal,
  writer,
}: Call<typeof previewTemplate> | Call<typeof syncTemplate>): ChangeTerms => ({
  role: principal.role,
  writer,
  allowUnprotected: query.allowUnprotected === 'true',
});

@Controller()
export class TemplatesController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
    private readonly runner: TemplateRunner,
    private readonly access: PreviewAccess,
  ) {}

  @Route(validateTemplate)
  async validate(
    @Checked() call: Call<typeof validateTemplate>,
  ): Promise<ResponseOf<typeof validateTemplate>> {
    return this.access.run(call.principal, call.body, async (source) =>
      presentCheck(await this.queries.execute(new CheckTemplate(call.tenant.id, source)), source.isReduced),
    );
  }

  @Route(previewTemplate)
  async preview(
    @Checked() call: Call<typeof previewTemplate>,
    @Ip() caller: string,
  ): Promise<ResponseOf<typeof previewTemplate>> {
    return this.access.run(call.principal, call.body, async (source) => {
      const query = new PreviewTemplate(call.tenant.id, source, termsOf(call), caller);
      return presentPreview(await this.queries.execute(query), source.isReduced);
    });
  }

  @Route(syncTemplate)
  async sync(
    @Checked() call: Call<typeof syncTemplate>,
    @Ip() caller: string,
  ): Promise<HttpResponse<ResponseOf<typeof syncTemplate> | ResponseOf<typeof previewTemplate>>> {
    const terms = { ...termsOf(call), noRevert: call.query.noRevert === 'true' };
    if (call.query.dryRun !== 'false') {
      const preview = await this.queries.execute(
        new PreviewTemplate(call.tenant.id, call.body, terms, caller),
      );
      return new HttpResponse(presentPreview(unlessRefused(preview)), { status: 200 });
    }
    const awaitAcknowledgement = call.query.awaitAcknowledgement === 'true';
    const { accept, previewToken } = call.query;
    const synced = await this.commands.execute(
      new SyncTemplate(invocationOf(call), call.body, {
        ...terms,
        awaitAcknowledgement,
        accept,
        previewToken,
      }),
    );
    return syncedResponse(synced, call);
  }

  @Route(renderTemplate)
  async render(@Checked() call: Call<typeof renderTemplate>): Promise<ResponseOf<typeof renderTemplate>> {
    const { spec, warnings } = await this.queries.execute(new CompileTemplate(call.tenant.id, call.body));
    return {
      cluster: spec.name,
      resources: await this.runner.run(call.tenant.id, 'render', spec),
      warnings: [...warnings],
    };
  }

  @Route(convertTemplate)
  convert(@Checked() call: Call<typeof convertTemplate>): Promise<ResponseOf<typeof convertTemplate>> {
    const { classes, defaultClass, keepMachines, ...source } = call.body;
    const choices = { classes, defaultClass, keepMachines };
    return this.queries.execute(new ConvertTemplate(call.tenant.id, source, call.query, choices));
  }

  @Route(exportTemplate)
  async export(@Checked() call: Call<typeof exportTemplate>): Promise<ResponseOf<typeof exportTemplate>> {
    const command = new ExportTemplate(invocationOf(call), call.params.cluster, call.query.generation);
    const { template, files } = await this.commands.execute(command);
    return { template, files: { ...files } };
  }

  @Route(listRevisions)
  async revisions(@Checked() call: Call<typeof listRevisions>): Promise<ResponseOf<typeof listRevisions>> {
    const query = new ListRevisions(call.tenant.id, call.params.cluster);
    return { items: (await this.queries.execute(query)).map(presentRevision) };
  }

  @Route(templateStatus)
  async status(@Checked() call: Call<typeof templateStatus>): Promise<ResponseOf<typeof templateStatus>> {
    return presentStatus(await this.queries.execute(new GetTemplateStatus(call.tenant.id, call.body)), call);
  }

  @Route(deleteTemplate)
  async delete(@Checked() call: Call<typeof deleteTemplate>): Promise<HttpResponse<OperationView>> {
    const { spec } = await this.queries.execute(new CompileTemplate(call.tenant.id, call.body));
    const operation = await this.commands.execute(
      new DeleteCluster(invocationOf(call), spec.name, {
        allowUnprotected: call.query.allowUnprotected === 'true',
      }),
    );
    return operationResponse(operation, call);
  }
}
