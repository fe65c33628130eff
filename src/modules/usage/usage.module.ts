import { Module } from '@nestjs/common';
import { GetUsageHandler } from './queries/get-usage.handler';
import { UsageController } from './usage.controller';

@Module({ controllers: [UsageController], providers: [GetUsageHandler] })
export class UsageModule {}
