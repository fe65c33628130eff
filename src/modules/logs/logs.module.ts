import { Module } from '@nestjs/common';
import { AccessModule } from '../access/access.module';
import { MonitoringModule } from '../monitoring/monitoring.module';
import { AuditBatchRepository } from './audit-batch.repository';
import { AuditUploads } from './audit-uploads';
import { AuditWindow } from './audit-window';
import { LogsController } from './logs.controller';
import { ReadClusterLogsHandler } from './read-logs.query';
import { ReceiveAuditHandler } from './receive-audit.command';

@Module({
  imports: [AccessModule, MonitoringModule],
  controllers: [LogsController],
  providers: [AuditBatchRepository, AuditUploads, AuditWindow, ReadClusterLogsHandler, ReceiveAuditHandler],
})
export class LogsModule {}
