import { Module } from '@nestjs/common';
import { ClusterChoice } from './choose-clusters';
import {
  PreviewFleetUpgradeHandler,
  GetFleetUpgradeHandler,
  ListFleetUpgradeClustersHandler,
  ListFleetUpgradesHandler,
  StartFleetUpgradeHandler,
  ControlFleetUpgradeHandler,
} from './fleet-upgrade.handler';
import { FleetUpgradesController } from './fleet-upgrades.controller';
import { FleetUpgradeRunner } from './run-fleet-upgrades';

@Module({
  controllers: [FleetUpgradesController],
  providers: [
    ClusterChoice,
    FleetUpgradeRunner,
    StartFleetUpgradeHandler,
    PreviewFleetUpgradeHandler,
    ControlFleetUpgradeHandler,
    GetFleetUpgradeHandler,
    ListFleetUpgradesHandler,
    ListFleetUpgradeClustersHandler,
  ],
})
export class FleetUpgradesModule {}
