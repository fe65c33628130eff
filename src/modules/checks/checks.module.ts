import { Module } from '@nestjs/common';
import { MonitoringModule } from '../monitoring/monitoring.module';
import { ChecksController } from './checks.controller';
import {
  AdvanceCheckHandler,
  CheckRuns,
  DeleteCheckHandler,
  StartCheckHandler,
} from './commands/checks.handler';

@Module({
  imports: [MonitoringModule],
  controllers: [ChecksController],
  providers: [CheckRuns, StartCheckHandler, AdvanceCheckHandler, DeleteCheckHandler],
})
export class ChecksModule {}
