import { Command } from '@nestjs/cqrs';
import type { Invocation } from '../../tenancy/invocation';
import type { MachineRow } from '../machine.repository';

export class LabelMachine extends Command<MachineRow> {
  constructor(
    readonly invocation: Invocation,
    readonly machineId: string,
    /** Null removes a label. */
    readonly changes: Readonly<Record<string, string | null>>,
  ) {
    super();
  }
}

export class RemoveMachine extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly machineId: string,
  ) {
    super();
  }
}
