/** The api role: REST, OpenAPI and the watch. */
import { Module } from '@nestjs/common';
import { APP_INTERCEPTOR } from '@nestjs/core';
import { PgChangeSignal } from '../infrastructure/prisma/events/pg-change-signal';
import { AccessModule } from '../modules/access/access.module';
import { AccessReviewModule } from '../modules/access-review/access-review.module';
import { AuditModule } from '../modules/audit/audit.module';
import { BackupsModule } from '../modules/backups/backups.module';
import { ExportsModule } from '../modules/exports/exports.module';
import { BrowserSessionsModule } from '../modules/browser-sessions/browser-sessions.module';
import { ChecksModule } from '../modules/checks/checks.module';
import { ClustersModule } from '../modules/clusters/clusters.module';
import { ExplainModule } from '../modules/explain/explain.module';
import { FleetUpgradesModule } from '../modules/fleet-upgrades/fleet-upgrades.module';
import { FleetModule } from '../modules/fleet/fleet.module';
import { FreezeModule } from '../modules/freeze/freeze.module';
import { IdempotencyInterceptor } from '../modules/idempotency/idempotency.interceptor';
import { IdempotencyRepository } from '../modules/idempotency/idempotency.repository';
import { IdentityModule } from '../modules/identity/identity.module';
import { InstallationModule } from '../modules/installation/installation.module';
import { InvitationsModule } from '../modules/invitations/invitations.module';
import { JoinTokensModule } from '../modules/join-tokens/join-tokens.module';
import { LogsModule } from '../modules/logs/logs.module';
import { MachinesModule } from '../modules/machines/machines.module';
import { MaintenanceModule } from '../modules/maintenance/maintenance.module';
import { MonitoringModule } from '../modules/monitoring/monitoring.module';
import { MovesModule } from '../modules/moves/moves.module';
import { NotificationsModule } from '../modules/notifications/notifications.module';
import { OfferedClassesModule } from '../modules/machines/offered-classes/offered-classes.module';
import { OperationsModule } from '../modules/operations/operations.module';
import { ClientSetupModule } from '../modules/client-setup/client-setup.module';
import { OptionsModule } from '../modules/options/options.module';
import { ProvidersModule } from '../modules/providers/providers.module';
import { QuotaModule } from '../modules/quota/quota.module';
import { ReleasesModule } from '../modules/releases/releases.module';
import { RemediationModule } from '../modules/remediation/remediation.module';
import { ServiceAddressesModule } from '../modules/service-addresses/service-addresses.module';
import { SitesModule } from '../modules/sites/sites.module';
import { SizesModule } from '../modules/sizes/sizes.module';
import { StandbysModule } from '../modules/standbys/standbys.module';
import { StuckModule } from '../modules/stuck/stuck.module';
import { SupportBundlesModule } from '../modules/support-bundles/support-bundles.module';
import { SupportModule } from '../modules/support/support.module';
import { TalosAccessModule } from '../modules/talos-access/talos-access.module';
import { TemplatesModule } from '../modules/templates/templates.module';
import { TenancyModule } from '../modules/tenancy/tenancy.module';
import { TenantsModule } from '../modules/tenants/tenants.module';
import { TimelineModule } from '../modules/timeline/timeline.module';
import { UpgradesModule } from '../modules/upgrades/upgrades.module';
import { UsageModule } from '../modules/usage/usage.module';
import { WatchModule } from '../modules/watch/watch.module';
import { WorkloadIdentityModule } from '../modules/workload-identity/workload-identity.module';
import { HttpModule } from '../platform/http/http.module';
import { Lifecycle } from '../platform/lifecycle/lifecycle';
import { CapacityModule } from '../modules/capacity/capacity.module';
import { FiltersModule } from '../modules/filters/filters.module';
import { ApiAdaptersModule } from './api-adapters.module';

@Module({
  imports: [
    ApiAdaptersModule,
    HttpModule,
    AccessModule,
    FiltersModule,
    TenancyModule,
    TenantsModule,
    IdentityModule,
    BrowserSessionsModule,
    InvitationsModule,
    SupportModule,
    AccessReviewModule,
    SupportBundlesModule,
    AuditModule,
    QuotaModule,
    ClustersModule,
    TemplatesModule,
    UpgradesModule,
    BackupsModule,
    ExportsModule,
    TalosAccessModule,
    OperationsModule,
    ExplainModule,
    TimelineModule,
    MonitoringModule,
    LogsModule,
    NotificationsModule,
    WorkloadIdentityModule,
    ChecksModule,
    UsageModule,
    StuckModule,
    FleetModule,
    CapacityModule,
    FleetUpgradesModule,
    MovesModule,
    SitesModule,
    MaintenanceModule,
    FreezeModule,
    RemediationModule,
    InstallationModule,
    MachinesModule,
    OfferedClassesModule,
    ServiceAddressesModule,
    JoinTokensModule,
    ProvidersModule,
    OptionsModule,
    ClientSetupModule,
    ReleasesModule,
    SizesModule,
    StandbysModule,
    WatchModule,
  ],
  providers: [IdempotencyRepository, { provide: APP_INTERCEPTOR, useClass: IdempotencyInterceptor }],
})
export class ApiModule {
  constructor(lifecycle: Lifecycle, signal: PgChangeSignal) {
    lifecycle.register({
      name: 'watch signal',
      stage: 'gateways',
      start: () => signal.start(),
      stop: () => signal.stop(),
    });
  }
}
