import { Module } from '@nestjs/common';
import { FreezeController } from './freeze.controller';
import { FreezePlatformHandler, ReadFreezeHandler, UnfreezePlatformHandler } from './freeze.handler';

/** AccessModule registers the freeze guard, because it must run after the access check. */
@Module({
  controllers: [FreezeController],
  providers: [ReadFreezeHandler, FreezePlatformHandler, UnfreezePlatformHandler],
})
export class FreezeModule {}
