import { Module } from '@nestjs/common';
import { ClusterChoice } from './choose-clusters';
import { StartFleetUpgradeHandler, ControlFleetUpgradeHandler } from './commands/fleet-upgrade.handler';
import {
  PreviewFleetUpgradeHandler,
  GetFleetUpgradeHandler,
  ListFleetUpgradeClustersHandler,
  ListFleetUpgradesHandler,
} from './queries/fleet-upgrade.handler';
import { FleetUpgradesController } from './fleet-upgrades.controller';

@Module({
  controllers: [FleetUpgradesController],
  providers: [
    ClusterChoice,
    StartFleetUpgradeHandler,
    PreviewFleetUpgradeHandler,
    ControlFleetUpgradeHandler,
    GetFleetUpgradeHandler,
    ListFleetUpgradesHandler,
    ListFleetUpgradeClustersHandler,
  ],
})
export class FleetUpgradesModule {}
