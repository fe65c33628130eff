import { Module } from '@nestjs/common';
import { ClustersModule } from '../clusters/clusters.module';
import { OperationsModule } from '../operations/operations.module';
import { TemplatesModule } from '../templates/templates.module';
import { ApplyPendingRetryHandler } from './apply-pending-retry.query';
import { PlanUpgradeHandler } from './plan-upgrade.query';
import { RetryUpgradeHandler } from './retry-upgrade.command';
import { SetUpgradeHoldHandler } from './set-upgrade-hold.command';
import { StartUpgradeHandler } from './start-upgrade.command';
import { UpgradesController } from './upgrades.controller';

@Module({
  imports: [ClustersModule, OperationsModule, TemplatesModule],
  controllers: [UpgradesController],
  providers: [
    StartUpgradeHandler,
    PlanUpgradeHandler,
    RetryUpgradeHandler,
    SetUpgradeHoldHandler,
    ApplyPendingRetryHandler,
  ],
})
export class UpgradesModule {}
