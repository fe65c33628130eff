import { Module } from '@nestjs/common';
import { ExportTemplateHandler } from './commands/export-template.handler';
import { ScaleClusterHandler } from './commands/scale-cluster.handler';
import { SyncTemplateHandler } from './commands/sync-template.handler';
import { StoredTemplate } from './stored-template';
import { GatewayPortCheck } from './gateway-port-check';
import { SyncPlanner } from './plan-sync';
import { ListRevisionsHandler } from './queries/list-revisions.handler';
import { PreviewScaleHandler } from './queries/preview-scale.handler';
import {
  CheckTemplateHandler,
  CompileTemplateHandler,
  GetTemplateStatusHandler,
  PreviewTemplateHandler,
} from './queries/template.handler';
import { TemplatesController } from './templates.controller';
import { ClustersModule } from '../clusters/clusters.module';
import { ScaleClusterController } from './scale-cluster.controller';
import { ClassAdmission } from './class-admission';
import { CreateClusterController } from './create-cluster.controller';
import { DraftTemplateHandler } from './queries/draft-template.handler';
import { StandbysModule } from '../standbys/standbys.module';
import { CreationDefaults } from './creation-defaults';

@Module({
  imports: [ClustersModule, StandbysModule],
  controllers: [TemplatesController, ScaleClusterController, CreateClusterController],
  providers: [
    SyncPlanner,
    ClassAdmission,
    CreationDefaults,
    DraftTemplateHandler,
    GatewayPortCheck,
    StoredTemplate,
    SyncTemplateHandler,
    ScaleClusterHandler,
    PreviewScaleHandler,
    ExportTemplateHandler,
    CheckTemplateHandler,
    PreviewTemplateHandler,
    GetTemplateStatusHandler,
    CompileTemplateHandler,
    ListRevisionsHandler,
  ],
  exports: [StoredTemplate],
})
export class TemplatesModule {}
