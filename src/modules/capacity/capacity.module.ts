import { Module } from '@nestjs/common';
import { SizeRepository } from '../sizes/size.repository';
import { CapacityController } from './capacity.controller';
import { CapacityRepository } from './capacity.repository';
import { GetCapacityHandler } from './get-capacity.query';

@Module({
  controllers: [CapacityController],
  providers: [CapacityRepository, SizeRepository, GetCapacityHandler],
})
export class CapacityModule {}
