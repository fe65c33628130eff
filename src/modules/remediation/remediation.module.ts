import { Module } from '@nestjs/common';
import { BreakerController } from './breaker.controller';
import { ReleaseBreakersHandler } from './commands/breaker.handler';
import { ListBreakersHandler } from './queries/breaker.handler';

@Module({ controllers: [BreakerController], providers: [ListBreakersHandler, ReleaseBreakersHandler] })
export class RemediationModule {}
