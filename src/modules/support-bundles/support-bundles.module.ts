import { Module } from '@nestjs/common';
import { GetClusterBundleHandler } from './cluster-bundle.query';
import { GetInstallationBundleHandler } from './installation-bundle.query';
import { StepLogRepository } from './step-log.repository';
import { SupportBundlesController } from './support-bundles.controller';

@Module({
  controllers: [SupportBundlesController],
  providers: [GetClusterBundleHandler, GetInstallationBundleHandler, StepLogRepository],
})
export class SupportBundlesModule {}
