import { Module } from '@nestjs/common';
import { CreateMachineClassHandler, DeleteMachineClassHandler } from './commands/machine-class.handler';
import { MachinesController } from './machines.controller';
import {
  GetMachineClassHandler,
  ListMachineClassesHandler,
  ListMachinesHandler,
  ReadKernelLogHandler,
} from './queries/machines.handler';
import { LabelMachineHandler, RemoveMachineHandler } from './commands/machine.handler';

@Module({
  controllers: [MachinesController],
  providers: [
    CreateMachineClassHandler,
    DeleteMachineClassHandler,
    LabelMachineHandler,
    RemoveMachineHandler,
    ReadKernelLogHandler,
    ListMachinesHandler,
    ListMachineClassesHandler,
    GetMachineClassHandler,
  ],
})
export class MachinesModule {}
