import { Module } from '@nestjs/common';
import { ClustersModule } from '../clusters/clusters.module';
import { FreezeModule } from '../freeze/freeze.module';
import { ReleasesModule } from '../releases/releases.module';
import { TemplatesModule } from '../templates/templates.module';
import { ForceEndStandbyHandler } from './force-end-standby.command';
import { ListStandbyPoolsHandler } from './list-standby-pools.query';
import { PoolKeeper } from './pool-keeper';
import { SetStandbyPoolHandler } from './set-standby-pool.command';
import { StandbyTemplates } from './standby-templates';
import { StandbysController } from './standbys.controller';

@Module({
  imports: [ClustersModule, FreezeModule, ReleasesModule, TemplatesModule],
  controllers: [StandbysController],
  providers: [
    StandbyTemplates,
    PoolKeeper,
    SetStandbyPoolHandler,
    ListStandbyPoolsHandler,
    ForceEndStandbyHandler,
  ],
  exports: [PoolKeeper],
})
export class StandbysModule {}
