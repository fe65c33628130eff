import { Module } from '@nestjs/common';
import { PlacementRepository } from '../../providers/placement.repository';
import { OfferedClassRepository } from './offered-class.repository';
import {
  CreateOfferedClassHandler,
  DeleteOfferedClassHandler,
  SetOfferedClassQuotaHandler,
} from './offered-classes.command';
import { OfferedClassesController } from './offered-classes.controller';
import { ListOfferedClassesHandler } from './offered-classes.query';

@Module({
  controllers: [OfferedClassesController],
  providers: [
    PlacementRepository,
    OfferedClassRepository,
    CreateOfferedClassHandler,
    SetOfferedClassQuotaHandler,
    DeleteOfferedClassHandler,
    ListOfferedClassesHandler,
  ],
  exports: [OfferedClassRepository],
})
export class OfferedClassesModule {}
