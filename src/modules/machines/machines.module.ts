import { Module } from '@nestjs/common';
import { OfferedClassesModule } from './offered-classes/offered-classes.module';
import { CreateMachineClassHandler, DeleteMachineClassHandler } from './machine-class.command';
import { MachineClassRepository } from './machine-class.repository';
import { LabelMachineHandler, RemoveMachineHandler } from './machine.command';
import { MachineRepository } from './machine.repository';
import { MachinesController } from './machines.controller';
import {
  GetMachineClassHandler,
  ListMachineClassesHandler,
  ListMachinesHandler,
  ReadKernelLogHandler,
} from './machines.query';

@Module({
  imports: [OfferedClassesModule],
  controllers: [MachinesController],
  providers: [
    MachineClassRepository,
    MachineRepository,
    CreateMachineClassHandler,
    DeleteMachineClassHandler,
    LabelMachineHandler,
    RemoveMachineHandler,
    ReadKernelLogHandler,
    ListMachinesHandler,
    ListMachineClassesHandler,
    GetMachineClassHandler,
  ],
  exports: [MachineClassRepository, MachineRepository],
})
export class MachinesModule {}
