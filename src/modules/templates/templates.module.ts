import { Module } from '@nestjs/common';
import { BackupRepository } from '../backups/backup.repository';
import { ClustersModule } from '../clusters/clusters.module';
import { EventRepository } from '../events/event.repository';
import { ExportGate } from '../backups/export-gate';
import { ExportLog } from '../backups/export-log';
import { EventsModule } from '../events/events.module';
import { OfferedClassesModule } from '../machines/offered-classes/offered-classes.module';
import { OperationsModule } from '../operations/operations.module';
import { TenantProviderRepository } from '../providers/tenant-provider.repository';
import { QuotaModule } from '../quota/quota.module';
import { ReleasesModule } from '../releases/releases.module';
import { ServiceAddressesModule } from '../service-addresses/service-addresses.module';
import { SizesModule } from '../sizes/sizes.module';
import { TenancyModule } from '../tenancy/tenancy.module';
import { BackupWaivers } from './backup-waivers';
import { ChangeFacts } from './change-facts';
import { ClassAdmission } from './class-admission';
import { ClusterRevisionRepository } from './cluster-revision.repository';
import { ExportTemplateHandler } from './commands/export-template.command';
import { ScaleClusterHandler } from './commands/scale-cluster.command';
import { SyncTemplateHandler } from './commands/sync-template.command';
import { CreateClusterController } from './create-cluster.controller';
import { CreationDefaults } from './creation-defaults';
import { DomainTemplateCompiler } from './domain-template-compiler';
import { GatewayPortCheck } from './gateway-port-check';
import { GatewayPortRepository } from './gateway-port.repository';
import { RequestedClassRepository } from '../machines/requested-class.repository';
import { MachineNetworkRepository } from '../providers/machine-network.repository';
import { HaltCheck } from './halt-check';
import { SubnetCheck } from './subnet-check';
import { InstallationChecks } from './installation-checks';
import { ManagedCatalogue } from './managed-catalogue.repository';
import { PlatformResets } from './platform-resets';
import { SyncPlanner } from './plan-sync';
import { PreviewAccess } from './preview-access';
import { TemplateCompiler } from './ports/template-compiler';
import { ConvertTemplateHandler } from './queries/convert-template.query';
import { DraftTemplateHandler } from './queries/draft-template.query';
import { ListRevisionsHandler } from './queries/list-revisions.query';
import { PreviewScaleHandler } from './queries/preview-scale.query';
import { CheckTemplateHandler } from './queries/check-template.query';
import { CompileTemplateHandler } from './queries/compile-template.query';
import { GetTemplateStatusHandler } from './queries/template-status.query';
import { PreviewTemplateHandler } from './queries/preview-template.query';
import { TemplateReferencesRepository } from './template-references.repository';
import { RestoreAdmission } from './restore-admission';
import { ScaleClusterController } from './scale-cluster.controller';
import { StoredTemplate } from './stored-template';
import { StandbyClaims } from './standbys/standby-claims';
import { StandbyInventory } from './standbys/standby-inventory';
import { StandbyRepository } from './standbys/standby.repository';
import { TemplatesController } from './templates.controller';

@Module({
  imports: [
    ClustersModule,
    EventsModule,
    OfferedClassesModule,
    OperationsModule,
    QuotaModule,
    ReleasesModule,
    ServiceAddressesModule,
    SizesModule,
    TenancyModule,
  ],
  controllers: [TemplatesController, ScaleClusterController, CreateClusterController],
  providers: [
    BackupRepository,
    EventRepository,
    ExportGate,
    ExportLog,
    RestoreAdmission,
    TenantProviderRepository,
    ClusterRevisionRepository,
    GatewayPortRepository,
    ManagedCatalogue,
    { provide: TemplateCompiler, useClass: DomainTemplateCompiler },
    SyncPlanner,
    PreviewAccess,
    ChangeFacts,
    TemplateReferencesRepository,
    BackupWaivers,
    PlatformResets,
    InstallationChecks,
    ClassAdmission,
    CreationDefaults,
    ConvertTemplateHandler,
    DraftTemplateHandler,
    GatewayPortCheck,
    HaltCheck,
    SubnetCheck,
    MachineNetworkRepository,
    RequestedClassRepository,
    StandbyClaims,
    StandbyInventory,
    StandbyRepository,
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
  exports: [ManagedCatalogue, StandbyInventory, StandbyRepository, StoredTemplate],
})
export class TemplatesModule {}
