import { Module } from '@nestjs/common';
import { FreezeController } from './freeze.controller';
import { FreezePlatformHandler, UnfreezePlatformHandler } from './commands/freeze.handler';
import { ReadFreezeHandler } from './queries/freeze.handler';

/** AccessModule registers the freeze guard, because it must run after the access check. */
@Module({
  controllers: [FreezeController],
  providers: [ReadFreezeHandler, FreezePlatformHandler, UnfreezePlatformHandler],
})
export class FreezeModule {}
