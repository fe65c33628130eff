import { Module } from '@nestjs/common';
import { ClustersModule } from '../clusters/clusters.module';
import { FreezeModule } from '../freeze/freeze.module';
import { MaintenanceModule } from '../maintenance/maintenance.module';
import { MovesModule } from '../moves/moves.module';
import { MachineNetworkRepository } from '../providers/machine-network.repository';
import { PlacementRepository } from '../providers/placement.repository';
import { ReleasesModule } from '../releases/releases.module';
import { ClusterChoice } from './choose-clusters';
import { UpgradeChoice } from './choose-upgrades';
import { ConfigUpgradeRepository } from './config-upgrade.repository';
import { ConfigUpgrades } from './config-upgrades';
import { FleetUpgradeRunRepository } from './fleet-upgrade-run.repository';
import { ControlFleetUpgradeHandler, StartFleetUpgradeHandler } from './fleet-upgrade.command';
import {
  GetFleetUpgradeHandler,
  ListFleetUpgradeClustersHandler,
  ListFleetUpgradesHandler,
  PreviewFleetUpgradeHandler,
} from './fleet-upgrade.query';
import { FleetUpgradeRepository } from './fleet-upgrade.repository';
import { FleetUpgradesController } from './fleet-upgrades.controller';
import { RolloutNotices } from './rollout-notices';
import { FleetUpgradeRunner } from './run-fleet-upgrades';

@Module({
  // A drain needs the handler of moves, also in a worker.
  imports: [ClustersModule, FreezeModule, MaintenanceModule, MovesModule, ReleasesModule],
  controllers: [FleetUpgradesController],
  providers: [
    ConfigUpgradeRepository,
    FleetUpgradeRepository,
    FleetUpgradeRunRepository,
    FleetUpgradeRunner,
    ConfigUpgrades,
    ClusterChoice,
    UpgradeChoice,
    RolloutNotices,
    MachineNetworkRepository,
    PlacementRepository,
    StartFleetUpgradeHandler,
    PreviewFleetUpgradeHandler,
    ControlFleetUpgradeHandler,
    GetFleetUpgradeHandler,
    ListFleetUpgradesHandler,
    ListFleetUpgradeClustersHandler,
  ],
  exports: [ConfigUpgrades, FleetUpgradeRunner],
})
export class FleetUpgradesModule {}
