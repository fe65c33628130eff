import { Module } from '@nestjs/common';
import { ClustersModule } from '../clusters/clusters.module';
import { PostponeMaintenanceHandler, StartMaintenanceHandler } from './commands/maintenance.handler';
import { MaintenanceNotices } from './maintenance-notices';
import { MaintenanceController } from './maintenance.controller';
import { PatchUpgrades } from './patch-upgrades';
import { GetMaintenanceHandler } from './queries/get-maintenance.handler';
import { WaitingWork } from './waiting-work';

@Module({
  imports: [ClustersModule],
  controllers: [MaintenanceController],
  providers: [
    PatchUpgrades,
    MaintenanceNotices,
    WaitingWork,
    GetMaintenanceHandler,
    StartMaintenanceHandler,
    PostponeMaintenanceHandler,
  ],
  exports: [MaintenanceNotices, PatchUpgrades, WaitingWork],
})
export class MaintenanceModule {}
