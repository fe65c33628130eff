import { Module } from '@nestjs/common';
import {
  CreateOfferedClassHandler,
  DeleteOfferedClassHandler,
  SetOfferedClassQuotaHandler,
} from './commands/offered-classes.handler';
import { OfferedClassesController } from './offered-classes.controller';
import { ListOfferedClassesHandler } from './queries/offered-classes.handler';

@Module({
  controllers: [OfferedClassesController],
  providers: [
    CreateOfferedClassHandler,
    SetOfferedClassQuotaHandler,
    DeleteOfferedClassHandler,
    ListOfferedClassesHandler,
  ],
})
export class OfferedClassesModule {}
