import { Module } from '@nestjs/common';
import { AuditController } from './audit.controller';
import { ListAuditHandler } from './audit.query';
import { ExportAuditHandler } from './export-audit.command';
import { VerifyAuditHandler } from './verify-audit.query';

@Module({
  controllers: [AuditController],
  providers: [ListAuditHandler, VerifyAuditHandler, ExportAuditHandler],
})
export class AuditModule {}
