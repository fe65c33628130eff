import { Module } from '@nestjs/common';
import { FreezeController } from './freeze.controller';
import { FreezePlatformHandler, ReadFreezeHandler, UnfreezePlatformHandler } from './freeze.handler';

/** Its guard stands behind the access check, in AccessModule: guards are asked in that order. */
@Module({
  controllers: [FreezeController],
  providers: [ReadFreezeHandler, FreezePlatformHandler, UnfreezePlatformHandler],
})
export class FreezeModule {}
