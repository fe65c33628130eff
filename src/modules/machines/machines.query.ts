import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { Page, PageRequest } from '../../platform/http/paging';
import { OfferedClassRepository } from './offered-classes/offered-class.repository';
import { visibleOffers } from './offered-classes/visible-offers';
import { currentReach } from '../../database/cluster-reach';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { MachineClassRepository } from './machine-class.repository';
import {
  MachineRepository,
  type MachineClassRow,
  type MachineFilter,
  type MachineRow,
} from './machine.repository';

export class ListMachines extends Query<Page<MachineRow>> {
  constructor(
    readonly tenantId: string,
    readonly page: PageRequest,
    readonly input: MachineFilter,
  ) {
    super();
  }
}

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

export class ListMachineClasses extends Query<Page<MachineClassRow>> {
  constructor(
    readonly tenantId: string,
    readonly page: PageRequest,
  ) {
    super();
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
    // A cluster-scoped caller may not list the tenant's own.
    const own: Page<MachineClassRow> =
      currentReach() === undefined
        ? await this.work.run(tenantId, (tx) => this.classes.list(tx, page))
        : { items: [] };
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

export class ReadKernelLog extends Query<string> {
  constructor(
    readonly tenantId: string,
    readonly machineId: string,
  ) {
    super();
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

export class GetMachineClass extends Query<MachineClassRow> {
  constructor(
    readonly tenantId: string,
    readonly name: string,
  ) {
    super();
  }
}

@QueryHandler(GetMachineClass)
export class GetMachineClassHandler implements IQueryHandler<GetMachineClass> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly classes: MachineClassRepository,
  ) {}

  execute({ tenantId, name }: GetMachineClass): Promise<MachineClassRow> {
    return this.work.run(tenantId, async (tx) => ({
      ...(await this.classes.get(tx, name)),
      inUse: await this.classes.isInUse(tx, name),
    }));
  }
}
