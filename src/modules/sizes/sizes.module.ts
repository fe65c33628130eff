import { Module } from '@nestjs/common';
import { PutSizeHandler, SetSizeRetiredHandler } from './commands/sizes.handler';
import { CountSizeUsesHandler, GetSizeHandler, ListSizesHandler } from './queries/sizes.handler';
import { SizesController } from './sizes.controller';

@Module({
  controllers: [SizesController],
  providers: [ListSizesHandler, CountSizeUsesHandler, GetSizeHandler, PutSizeHandler, SetSizeRetiredHandler],
})
export class SizesModule {}
