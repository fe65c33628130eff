import { Query } from '@nestjs/cqrs';
import type { Page, PageRequest } from '../../../platform/http/paging';
import type { MachineClassRow, MachineRow, MachineFilter } from '../machine.repository';

export class ListMachines extends Query<Page<MachineRow>> {
  constructor(
    readonly tenantId: string,
    readonly page: PageRequest,
    readonly input: MachineFilter,
  ) {
    super();
  }
}

export class ListMachineClasses extends Query<Page<MachineClassRow>> {
  constructor(
    readonly tenantId: string,
    readonly page: PageRequest,
  ) {
    super();
  }
}

export class ReadKernelLog extends Query<string> {
  constructor(
    readonly tenantId: string,
    readonly machineId: string,
  ) {
    super();
  }
}

export class GetMachineClass extends Query<MachineClassRow> {
  constructor(
    readonly tenantId: string,
    readonly name: string,
  ) {
    super();
  }
}
