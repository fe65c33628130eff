import { Module } from '@nestjs/common';
import { MonitoringModule } from '../monitoring/monitoring.module';
import { LogsController } from './logs.controller';
import { ReadClusterLogsHandler } from './queries/read-logs.handler';

@Module({ imports: [MonitoringModule], controllers: [LogsController], providers: [ReadClusterLogsHandler] })
export class LogsModule {}
