import { Module } from '@nestjs/common';
import { ClustersModule } from '../clusters/clusters.module';
import { MonitoringModule } from '../monitoring/monitoring.module';
import { AdvanceCheckHandler, CheckRuns, DeleteCheckHandler, StartCheckHandler } from './checks.command';
import { ChecksController } from './checks.controller';

@Module({
  imports: [ClustersModule, MonitoringModule],
  controllers: [ChecksController],
  providers: [CheckRuns, StartCheckHandler, AdvanceCheckHandler, DeleteCheckHandler],
})
export class ChecksModule {}
