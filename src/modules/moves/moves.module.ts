import { Module } from '@nestjs/common';
import { ClustersModule } from '../clusters/clusters.module';
import { MachineNetworkRepository } from '../providers/machine-network.repository';
import { PlacementRepository } from '../providers/placement.repository';
import { ConvertControlPlaneHandler } from './convert.command';
import { MoveTargets } from './move-targets';
import { MoveControlPlaneHandler } from './move.command';
import { MovesController } from './moves.controller';

/** Moves one control plane to another provider, or converts it. */
@Module({
  imports: [ClustersModule],
  controllers: [MovesController],
  providers: [
    MachineNetworkRepository,
    PlacementRepository,
    MoveTargets,
    MoveControlPlaneHandler,
    ConvertControlPlaneHandler,
  ],
  exports: [MoveTargets],
})
export class MovesModule {}
