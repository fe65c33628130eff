import { Module } from '@nestjs/common';
import { QuotaController } from './quota.controller';
import { WriteQuotaHandler } from './commands/write-quota.handler';
import { ReadQuotaHandler } from './queries/read-quota.handler';

@Module({ controllers: [QuotaController], providers: [ReadQuotaHandler, WriteQuotaHandler] })
export class QuotaModule {}
