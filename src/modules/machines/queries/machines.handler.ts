import { QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { Page } from '../../../platform/http/paging';
import { TenantUnitOfWork } from '../../tenancy/tenant-unit-of-work';
import {
  MachineClassRepository,
  MachineRepository,
  type MachineClassRow,
  type MachineRow,
} from '../machine.repository';
import { GetMachineClass, ListMachineClasses, ListMachines, ReadKernelLog } from './machines.query';
import { OfferedClassRepository } from '../../offered-classes/offered-class.repository';
import { visibleOffers } from '../../offered-classes/visible-offers';

@QueryHandler(ListMachines)
export class ListMachinesHandler implements IQueryHandler<ListMachines> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly machines: MachineRepository,
  ) {}

  execute({ tenantId, page, input }: ListMachines): Promise<Page<MachineRow>> {
    return this.work.run(tenantId, (tx) => this.machines.list(tx, page, input));
  }
}

@QueryHandler(ListMachineClasses)
export class ListMachineClassesHandler implements IQueryHandler<ListMachineClasses> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly classes: MachineClassRepository,
    private readonly offered: OfferedClassRepository,
  ) {}

  async execute({ tenantId, page }: ListMachineClasses): Promise<Page<MachineClassRow>> {
    const own = await this.work.run(tenantId, (tx) => this.classes.list(tx, page));
    const offered = visibleOffers(await this.offered.offeredTo(tenantId)).map(
      ({ id, name, shape, createdAt, limit, used }) => ({
        id,
        name,
        shape,
        createdAt,
        providerName: '',
        selector: null,
        quota: { limit, used },
      }),
    );
    // The few offered classes come first, on the first page.
    return page.after === undefined ? { ...own, items: [...offered, ...own.items] } : own;
  }
}

@QueryHandler(ReadKernelLog)
export class ReadKernelLogHandler implements IQueryHandler<ReadKernelLog> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly machines: MachineRepository,
  ) {}

  execute({ tenantId, machineId }: ReadKernelLog): Promise<string> {
    return this.work.run(tenantId, (tx) => this.machines.kernelLog(tx, machineId));
  }
}

@QueryHandler(GetMachineClass)
export class GetMachineClassHandler implements IQueryHandler<GetMachineClass> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly classes: MachineClassRepository,
  ) {}

  execute({ tenantId, name }: GetMachineClass): Promise<MachineClassRow> {
    return this.work.run(tenantId, (tx) => this.classes.get(tx, name));
  }
}
