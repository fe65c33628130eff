import { Module } from '@nestjs/common';
import { PlacementRepository } from '../providers/placement.repository';
import { SizeRepository } from '../sizes/size.repository';
import { CapacityController } from './capacity.controller';
import { CapacityRepository } from './capacity.repository';
import { CloseFailureDomainHandler, ReopenFailureDomainHandler } from './closures/closure.command';
import { ClosureRepository } from './closures/closure.repository';
import { GetCapacityHandler } from './get-capacity.query';

@Module({
  controllers: [CapacityController],
  providers: [
    CapacityRepository,
    SizeRepository,
    PlacementRepository,
    ClosureRepository,
    GetCapacityHandler,
    CloseFailureDomainHandler,
    ReopenFailureDomainHandler,
  ],
})
export class CapacityModule {}
