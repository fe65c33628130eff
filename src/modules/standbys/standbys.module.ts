import { Module } from '@nestjs/common';
import { ClustersModule } from '../clusters/clusters.module';
import { FreezeModule } from '../freeze/freeze.module';
import { ReleasesModule } from '../releases/releases.module';
import { CreationDefaults } from '../templates/creation-defaults';
import { TenancyModule } from '../tenancy/tenancy.module';
import { ForceEndStandbyHandler } from './force-end-standby.command';
import { ListStandbyPoolsHandler } from './list-standby-pools.query';
import { PoolKeeper } from './pool-keeper';
import { SetStandbyPoolHandler } from './set-standby-pool.command';
import { StandbyClaims } from './standby-claims';
import { StandbyInventory } from './standby-inventory';
import { StandbyTemplates } from './standby-templates';
import { StandbyRepository } from './standby.repository';
import { StandbysController } from './standbys.controller';

@Module({
  imports: [ClustersModule, FreezeModule, ReleasesModule, TenancyModule],
  controllers: [StandbysController],
  providers: [
    StandbyRepository,
    CreationDefaults,
    StandbyInventory,
    StandbyClaims,
    StandbyTemplates,
    PoolKeeper,
    SetStandbyPoolHandler,
    ListStandbyPoolsHandler,
    ForceEndStandbyHandler,
  ],
  exports: [StandbyClaims, PoolKeeper],
})
export class StandbysModule {}
