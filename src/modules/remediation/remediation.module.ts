import { Module } from '@nestjs/common';
import { BreakerController } from './breaker.controller';
import { ListBreakersHandler, ReleaseBreakersHandler } from './breaker.handlers';

@Module({ controllers: [BreakerController], providers: [ListBreakersHandler, ReleaseBreakersHandler] })
export class RemediationModule {}
