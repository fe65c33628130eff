import { Module } from '@nestjs/common';
import { ClustersModule } from '../clusters/clusters.module';
import { FleetUpgradeRunRepository } from '../fleet-upgrades/fleet-upgrade-run.repository';
import { FleetUpgradeRepository } from '../fleet-upgrades/fleet-upgrade.repository';
import { MachineNetworkRepository } from '../providers/machine-network.repository';
import { PlacementRepository } from '../providers/placement.repository';
import { CapacityRepository } from '../capacity/capacity.repository';
import { SizeRepository } from '../sizes/size.repository';
import { ConvertControlPlaneHandler } from './convert.command';
import { DeclareProviderLostHandler, WithdrawProviderLossHandler } from './lost-site.command';
import { MoveTargets } from './move-targets';
import { MoveControlPlaneHandler } from './move.command';
import { MovesController } from './moves.controller';
import { PlacedClusterRepository } from './placed-cluster.repository';
import { PreviewProviderActionHandler } from './provider-preview.query';

/** Moves control planes between providers: one at a time, by a drain, or by restores from a lost site. */
@Module({
  imports: [ClustersModule],
  controllers: [MovesController],
  providers: [
    FleetUpgradeRepository,
    FleetUpgradeRunRepository,
    MachineNetworkRepository,
    PlacementRepository,
    PlacedClusterRepository,
    CapacityRepository,
    SizeRepository,
    PreviewProviderActionHandler,
    MoveTargets,
    MoveControlPlaneHandler,
    ConvertControlPlaneHandler,
    DeclareProviderLostHandler,
    WithdrawProviderLossHandler,
  ],
  exports: [MoveTargets],
})
export class MovesModule {}
