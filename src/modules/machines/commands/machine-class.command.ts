import { Command } from '@nestjs/cqrs';
import type { Invocation } from '../../tenancy/invocation';
import type { ClassSource, MachineClassRow } from '../machine.repository';

export class CreateMachineClass extends Command<MachineClassRow> {
  constructor(
    readonly invocation: Invocation,
    readonly name: string,
    readonly source: ClassSource,
  ) {
    super();
  }
}

export class DeleteMachineClass extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly name: string,
  ) {
    super();
  }
}
