import { Module } from '@nestjs/common';
import { ClustersModule } from '../clusters/clusters.module';
import { FleetUpgradeRunRepository } from '../fleet-upgrades/fleet-upgrade-run.repository';
import { FleetUpgradeRepository } from '../fleet-upgrades/fleet-upgrade.repository';
import { MachineNetworkRepository } from '../providers/machine-network.repository';
import { PlacementRepository } from '../providers/placement.repository';
import { CapacityRepository } from '../capacity/capacity.repository';
import { SizeRepository } from '../sizes/size.repository';
import { DeclareProviderLostHandler, WithdrawProviderLossHandler } from './lost-site.command';
import { SitesController } from './sites.controller';
import { PlacedClusterRepository } from './placed-cluster.repository';
import { PreviewProviderActionHandler } from './provider-preview.query';

/** Moves all control planes of a provider: by a drain, or by restores if its site is lost. */
@Module({
  imports: [ClustersModule],
  controllers: [SitesController],
  providers: [
    FleetUpgradeRepository,
    FleetUpgradeRunRepository,
    MachineNetworkRepository,
    PlacementRepository,
    PlacedClusterRepository,
    CapacityRepository,
    SizeRepository,
    PreviewProviderActionHandler,
    DeclareProviderLostHandler,
    WithdrawProviderLossHandler,
  ],
})
export class SitesModule {}
