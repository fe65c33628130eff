import { Module } from '@nestjs/common';
import { ClustersModule } from '../clusters/clusters.module';
import { EventsModule } from '../events/events.module';
import { ReleasesModule } from '../releases/releases.module';
import { ReleaseHoldHandler } from './release-hold.command';
import { GetMaintenanceHandler } from './get-maintenance.query';
import { MaintenanceNotices } from './maintenance-notices';
import { PostponeMaintenanceHandler, StartMaintenanceHandler } from './maintenance.command';
import { MaintenanceController } from './maintenance.controller';
import { MaintenanceRepository } from './maintenance.repository';
import { PatchUpgrades } from './patch-upgrades';
import { UpgradeResets } from './upgrade-resets';
import { WaitingWork } from './waiting-work';

@Module({
  imports: [ClustersModule, EventsModule, ReleasesModule],
  controllers: [MaintenanceController],
  providers: [
    MaintenanceRepository,
    PatchUpgrades,
    MaintenanceNotices,
    UpgradeResets,
    WaitingWork,
    GetMaintenanceHandler,
    ReleaseHoldHandler,
    StartMaintenanceHandler,
    PostponeMaintenanceHandler,
  ],
  exports: [MaintenanceNotices, PatchUpgrades, UpgradeResets, WaitingWork],
})
export class MaintenanceModule {}
