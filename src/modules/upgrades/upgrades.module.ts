import { Module } from '@nestjs/common';
import { RetryUpgradeHandler } from './commands/retry-upgrade.handler';
import { SetUpgradeHoldHandler } from './commands/set-upgrade-hold.handler';
import { StartUpgradeHandler } from './commands/start-upgrade.handler';
import { PlanUpgradeHandler } from './queries/plan-upgrade.handler';
import { ClustersModule } from '../clusters/clusters.module';
import { TemplatesModule } from '../templates/templates.module';
import { UpgradesController } from './upgrades.controller';

@Module({
  imports: [ClustersModule, TemplatesModule],
  controllers: [UpgradesController],
  providers: [StartUpgradeHandler, PlanUpgradeHandler, RetryUpgradeHandler, SetUpgradeHoldHandler],
})
export class UpgradesModule {}
